/** Separates our own arguments from the command after `--`. */
export const splitAtDashes = (
  argv: readonly string[],
): { readonly own: string[]; readonly command: readonly string[] } => {
  const at = argv.indexOf('--')
  return at < 0 ? { own: [...argv], command: [] } : { own: argv.slice(0, at), command: argv.slice(at + 1) }
}
