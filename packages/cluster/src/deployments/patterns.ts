/**
 * Whether Restate can compile a regular expression of a JSON schema. Its dialect has flags, possessive quantifiers and the named groups of
 * Python, but lacks the legacy forms of JavaScript.
 */
export const isPattern = (pattern: string): boolean => {
  const common = pattern
    .replaceAll(/\(\?[a-zU-]+\)/g, '')
    .replaceAll(/\(\?(?:P<\w+>|[a-zU-]+:)/g, '(?:')
    .replaceAll(/([*+?}])\+/g, '$1')
  const unescaped = common.replaceAll(/\\[pPxu]\{[^{}]*\}|\\[^a-zA-Z]/g, 'x')
  const classes = /\[[^[\]]*\]/g
  return (
    compiles(common, '') &&
    !/\\[^abcdfknprstuvwxzABDPSUW]/.test(unescaped) &&
    !(unescaped.match(classes) ?? []).some((one) => /^\[\^?\]$|\\[dsw]-[^\]]/i.test(one)) &&
    !/\{(?![\d,])/.test(unescaped.replaceAll(classes, 'x'))
  )
}

/** Whether it is valid in the dialect that JSON Schema prescribes. */
export const isEcmaPattern = (pattern: string): boolean => compiles(pattern, 'u')

const compiles = (pattern: string, flags: string): boolean => {
  try {
    return new RegExp(pattern, flags).source !== ''
  } catch {
    return false
  }
}
