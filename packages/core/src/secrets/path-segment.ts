/** Whether a segment of a path looks like a token, and not like words, numbers, a version, a commit or an ID of Restate. */
export const isRandom = (segment: string): boolean => {
  if (segment.length <= shortCommitLength || restateId.test(segment)) return false
  if (uuid.test(segment)) return true
  const unreadable = segment.split(/%[\dA-F]{2}|[^A-Za-z\d]/).filter((part) => !isReadable(part))
  // In base64url, `-` and `_` can split a token into parts of which most look like words.
  if (segment.length >= 20 && unreadable.some((part) => /[a-z]/.test(part) && /[A-Z]/.test(part))) return true
  return unreadable.join('').length > shortCommitLength
}

/** Whether a text without separators is a number or a name. */
export const isReadable = (part: string): boolean => readable.test(part)

/** Replaces a secret segment. Its 32 bits of FNV-1a keep two addresses distinct, and are far too few to find a token. */
export const maskSegment = (segment: string): string => {
  let hash = 0x81_1c_9d_c5
  for (const character of segment) hash = Math.imul(hash ^ character.charCodeAt(0), 0x01_00_01_93)
  return `***${(hash >>> 0).toString(16).padStart(8, '0')}`
}

const shortCommitLength = 12

/** Without those of awakeables, because such an ID is all that a caller needs to complete one. */
const restateId = /^(?:dp|inv|sub|(?:lsn_\d+-)?snap)_1[A-Za-z\d]{21,60}$/
const uuid = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/i

/** A number, a time, a full commit, or words such as `checkout`, `addItemV2` and `v2beta1`. */
const readable =
  /^(?:\d{0,20}|\d{2,8}T\d{2,6}Z?|[\da-f]{40}|v\d+[a-z]{1,5}\d*|(?:[a-z]{1,19}|[A-Z]{1,12})?(?:[A-Z][a-z]{2,18}|To|By|Id|Of|In){0,8}[A-Z]{0,3}\d{0,4})$/
