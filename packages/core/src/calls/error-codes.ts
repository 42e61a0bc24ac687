/**
 * The setting `callErrors`. The errors of calls can contain their payload, such as the input that a parser has refused.
 * @packageDocumentation
 */

/** What is kept of the error of a call. */
export const callErrorModes = ['text', 'code'] as const

/** `text`: the code and the first line. `code`: only the code. */
export type CallErrorMode = (typeof callErrorModes)[number]
