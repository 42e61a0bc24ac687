import { existsSync } from 'node:fs'
import { execaSync } from 'execa'

/** Without this index, the loader only finds the libraries in its default folders. */
const loaderIndex = '/etc/ld.so.cache'

/** The files that a program of this machine needs in a container, under the same paths. For a static program, `ldd` fails and lists none. */
export const findLibraries = (program: string): readonly string[] => {
  const libraries = execaSync('ldd', [program], { reject: false, timeout: 60_000 }).stdout.match(/\/\S+/g)
  return libraries === null ? [] : [...libraries, loaderIndex].filter(existsSync)
}
