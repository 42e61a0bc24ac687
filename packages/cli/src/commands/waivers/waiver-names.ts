type Fields = Readonly<Record<string, unknown>>

/** The subjects of new waivers, each with an ID that no other waiver has: the given one, or one made from check and targets. */
export const named = (
  subjects: readonly Fields[],
  taken: readonly string[],
  id?: string,
): readonly (Fields & { readonly id: string })[] => {
  const used = new Set(taken)
  const numbers = new Map<string, number>()
  const findUnused = (name: string): string => {
    const numbered = (number: number) => (number === 1 ? name : `${name}-${number}`)
    let number = numbers.get(name) ?? 1
    while (used.has(numbered(number))) number += 1
    numbers.set(name, number)
    return numbered(number)
  }
  return subjects.map((subject) => {
    const name = id ?? findUnused(nameOf(subject))
    used.add(name)
    return { id: name, ...subject }
  })
}

/** `node-alive-N3`, from the fingerprint or from check and targets. */
const nameOf = ({ fingerprint, check, targets }: Fields): string => {
  const words = typeof fingerprint === 'string' ? fingerprint : [check, targets].flat().join(':')
  const [subject = '', ...rest] = words.split(':')
  const ids = rest.flatMap((part) => part.match(/(?<==)[^,]+/g) ?? [])
  const name = [subject.slice(subject.indexOf('/') + 1), ...ids.slice(0, 3)].join('-')
  return (
    name
      .replaceAll(/[^\w.-]+/g, '-')
      .replaceAll(/^-+|-+$/g, '')
      .slice(0, 60) || 'waiver'
  )
}
