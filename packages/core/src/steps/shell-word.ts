/** A text as one word of a shell command. It is only quoted if a shell would interpret it. */
export const shellWord = (text: string): string =>
  /^[\w.,:/@-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`
