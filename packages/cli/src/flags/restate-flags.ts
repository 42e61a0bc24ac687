/** The commands that stand next to `restate` in a script. */
const commands = ['can-i', 'verify', 'replay', 'check', 'gate', 'status', 'wait']

/**
 * Translates the global flags of Restate's CLI, which can also precede the command: `-e` is `--environment`, and `-y` has nothing to
 * confirm. `can-i configure` has its own `-e`. Since 1.8.2, the CLI calls that flag `-p` or `--profile`.
 */
export const withRestateFlags = (argv: readonly string[]): readonly string[] => {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length
  const words = argv
    .slice(0, end)
    .filter((word) => word !== '-y' && word !== '--yes')
    .map((word, index, all) =>
      index === 0 || !all.some(takesProfile) ? word.replace(/^-p|^--profile(?==|$)/, '-e') : word,
    )
    .map((word) => (word === '-e' ? '--environment' : word.replace(/^-e=?(?=.)/, '--environment=')))
  const start = words[0] === '--environment' ? 2 : Number(words[0]?.startsWith('--environment=') === true)
  if (!commands.includes(words[start] ?? '') || words.includes('configure')) return argv
  return [...words.slice(start), ...words.slice(0, start), ...argv.slice(end)]
}

/** After these commands, `--profile` more likely means a profile of checks, which is an argument. */
const takesProfile = (word: string): boolean => word === 'check' || word === 'gate'
