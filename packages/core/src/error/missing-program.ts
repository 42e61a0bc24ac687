/**
 * Whether a program did not start because it does not exist. If `path` has a folder that the user cannot enter, as after `su`, POSIX systems
 * report that with EACCES instead of ENOENT.
 */
export const isProgramMissing = (
  code: string | undefined,
  program: string,
  path: string | undefined,
  exists: (file: string) => boolean,
): boolean => {
  if (code === 'ENOENT') return true
  // A name with a slash is not searched for. Only Windows has backslashes in its PATH.
  if (code !== 'EACCES' || program.includes('/') || path === undefined || path.includes('\\')) return false
  return !path.split(':').some((folder) => exists(`${folder || '.'}/${program}`))
}
