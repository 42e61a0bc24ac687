/** Whether the location of a history was meant for a database server, even if it is not a valid URL. It can then contain a password. */
export const looksLikeDatabase = (location: string): boolean => {
  if (/:\/\/|(?:^|[\s;])(?:password|pwd)\s*=/i.test(location)) return true
  const text = location.trim().replace(/^["']/, '')
  if (/^(?:[./\\]|[a-z]:[/\\])/i.test(text)) return false
  return certain.some((form) => form.test(text)) || (likely.test(text) && !/\.(?:db|sqlite3?)$/i.test(text))
}

const certain = [
  // USER:PASSWORD@HOST
  /^[^/\\]*:.*@/s,
  // A URL with a typing error
  /^(?:postgres(?:ql)?|jdbc)(?::|;|\/\/)/i,
  // host=db dbname=history
  /^(?:host|hostaddr|server|port|dbname|database|user|service)\s*=/i,
  // A variable that was not expanded
  /^(?:\$[({]?\w+[)}]?|%\w+%)$/,
]

/** HOST:PORT or USER@HOST. */
const likely = /^(?:(?:[\w.-]+|\[[\da-f:]+\]):\d{2,5}(?:[/?,]|$)|[\w.-]+@[\w.-]+(?:[:/]|$))/i
