/** Ten hex digits of FNV-1a (64 bit). Short, stable and without a dependency, but not for security. */
export const fingerprintHash = (text: string): string => {
  let hash = 0xcbf29ce484222325n
  for (const byte of utf8(text)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  return hash.toString(16).padStart(16, '0').slice(0, 10)
}

const utf8 = (text: string): readonly number[] => {
  const escaped = encodeURIComponent(text)
  return (escaped.match(/%[0-9A-F]{2}|[^%]/g) ?? []).map((part) =>
    part.length === 3 ? Number.parseInt(part.slice(1), 16) : part.charCodeAt(0),
  )
}
