/** Characters that XML 1.0 cannot represent. Control characters were already removed: see `printable`. */
const impossible = /[\p{Cs}\ufffe\uffff]/gu

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
}

/** Escapes a text for attributes and elements. Jenkins and GitLab would show the file of `[[ATTACHMENT|path]]` in a JUnit report. */
export const escapeXml = (text: string): string =>
  text
    .replaceAll(impossible, '\ufffd')
    .replaceAll('[[ATTACHMENT|', '[[ATTACHMENT |')
    .replaceAll(/[&<>"']/g, (character) => entities[character] ?? '')

export type Attributes = Readonly<Record<string, string | number>>

/** `<name a="1">content</name>`, or `<name a="1"/>`. The content must already be XML. */
export const element = (name: string, attributes: Attributes, content = ''): string => {
  const start = [
    name,
    ...Object.entries(attributes).map(([key, value]) => `${key}="${escapeXml(String(value))}"`),
  ].join(' ')
  return content === '' ? `<${start}/>` : `<${start}>${content}</${name}>`
}
