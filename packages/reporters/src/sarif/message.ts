/**
 * In a message, `[text](url)` is a link, and `{0}` a placeholder (SARIF 3.11.5 and 3.11.6). Other brackets stay as they are, because many
 * viewers show the escapes, which would break commands.
 */
export const sarifMessage = (text: string): { readonly text: string } => ({
  text: text
    .replaceAll(/^.*$/gmu, (line) => (line.includes('](') ? line.replaceAll(/[\\[\]]/gu, '\\$&') : line))
    .replaceAll(/\{\d+\}/gu, '{$&}'),
})
