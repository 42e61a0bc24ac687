/**
 * Escapes a text for Markdown, so that it cannot contain markup. Parts in backticks stay code. Addresses, @names and #numbers also
 * become code, because GitHub and GitLab would otherwise create links or send notifications.
 */
export const inline = (text: string): string =>
  text
    .split(/(`[^`]+`)/u)
    .map((part, index) => (index % 2 === 1 ? code(part.slice(1, -1)) : words(part)))
    .join('')

/** Formats a text as code. */
export const code = (text: string): string => {
  const fence = fenceFor(text, 1)
  // Markdown removes one space at each end, if there is one at both.
  const room = /^`|`$|^ .*\S.* $/u.test(text) ? ' ' : ''
  return `${fence}${room}${text}${room}${fence}`
}

/** An item of a list, with the lines of a command as a code block. `markdown` must already be escaped. */
export const listItem = (
  marker: string,
  markdown: string,
  command: readonly string[] = [],
  language = 'sh',
): string => {
  const fence = fenceFor(command.join(' '), 3)
  const block =
    command.length === 0
      ? []
      : [`${fence}${language}`, ...command.flatMap((line) => line.split(/\r\n?|\n/)), fence]
  return [`${marker} ${markdown}`, ...block].join(`\n ${' '.repeat(marker.length)}`)
}

/** A fence is longer than any sequence of backticks in its text. */
const fenceFor = (text: string, minLength: number): string =>
  '`'.repeat(Math.max(minLength, ...(text.match(/`+/gu) ?? []).map(({ length }) => length + 1)))

const words = (text: string): string =>
  text
    .split(/(\s+)/u)
    .map((word) => {
      if (!linked.test(word)) return escaped(word)
      const [, before = '', address = '', behind = ''] = /^([("'[]*)(.*?)([)\]"',.;:!?]*)$/u.exec(word) ?? []
      return `${escaped(before)}${code(address.replaceAll('`', "'"))}${escaped(behind)}`
    })
    .join('')

const escaped = (text: string): string => text.replaceAll(markup, '\\$&')

const linked = /:\/\/|www\.|@\w|#\d|mailto:|xmpp:/iu
const markup = /[\\`*_[\]<>~&$#!]/gu

/** A table. The cells must already be Markdown. */
export const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.map(cell).join(' | ')} |`).join('\n')

const cell = (markdown: string): string => markdown.replaceAll('|', '\\|')
