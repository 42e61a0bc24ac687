/** Prints and returns the reason for which tests are skipped, if there is one. With CI=true, it throws instead. */
export const skippedFor = (reason: string | undefined): string | undefined => {
  if (reason === undefined) return undefined
  if (process.env['CI'] === 'true') throw new Error(`With CI=true, tests are not skipped: ${reason}`)
  console.warn(`SKIPPED tests: ${reason}`)
  return reason
}
