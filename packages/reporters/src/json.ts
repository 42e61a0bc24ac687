/** A complete report as JSON, independent of the options. Indented by two spaces, without control characters. */
export const json = (report: unknown): string => `${escapeControls(JSON.stringify(report, null, 2))}\n`

/** A value as one line of JSON, without control characters. */
export const jsonLine = (value: object): string => `${escapeControls(JSON.stringify(value))}\n`

/** JSON allows these characters, but terminals and pipelines interpret them as commands or as a change of the writing direction. */
export const escapeControls = (text: string): string =>
  text.replaceAll(
    /[\u007f-\u009f\u2028-\u202e\u2066-\u2069]|#(?=#(?i:vso)?\[)/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
