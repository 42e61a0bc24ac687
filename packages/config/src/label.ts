/** Whether a text can tie clusters to processes of `serve`. It becomes a part of the name of a queue. */
export const isLabel = (text: string): boolean => /^[\w-]{1,63}$/.test(text)

export const labelWords = 'a label such as eu-west, with letters, digits, - and _'
