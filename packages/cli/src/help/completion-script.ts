/** What is completed of a command. */
interface CompletedCommand {
  /** Its words, separated by colons. */
  readonly id: string
  readonly flags: Readonly<Record<string, unknown>>
}

/** A script that completes commands, flags and file names in bash. zsh can also run it, after `bashcompinit`. */
export const completionScript = (commands: readonly CompletedCommand[]): string => {
  const next = [...nextWords(commands)].map(
    ([typed, words]) => `'${typed}') words='${[...words].join(' ')}' ;;`,
  )
  // The first pattern that matches applies, so `can-i stop` must come before `can-i`.
  const longestFirst = commands.toSorted((a, b) => b.id.length - a.id.length)
  const flags = longestFirst.map(({ id, flags }) => {
    const typed = id.replaceAll(':', ' ')
    const names = Object.keys(flags).map((name) => `--${name}`)
    return `'${typed}' | '${typed} '*) words='${names.join(' ')}' ;;`
  })
  return `_restate_preflight() {
  local current="\${COMP_WORDS[COMP_CWORD]}" words=
  case "\${COMP_WORDS[*]:1:$((COMP_CWORD - 1))}" in
    *' --' | *' -- '*) ;; # the command of gate
    ${[...next, ...flags].join('\n    ')}
  esac
  # Flags are completed after the first hyphen, and file names otherwise.
  [[ -z $current && $words == -* ]] || COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -o default -F _restate_preflight restate-preflight`
}

/** The words that can follow the typed ones. After `metadata`, these are `get`, `list` and others. */
const nextWords = (commands: readonly CompletedCommand[]): ReadonlyMap<string, ReadonlySet<string>> => {
  const next = new Map<string, Set<string>>()
  for (const { id } of commands) {
    const words = id.split(':')
    for (const [index, word] of words.entries()) {
      const typed = words.slice(0, index).join(' ')
      next.getOrInsert(typed, new Set()).add(word)
    }
  }
  return next
}
