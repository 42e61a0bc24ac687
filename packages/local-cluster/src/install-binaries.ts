/** `npm run binaries` installs the binaries in advance, so that no test has to wait for them. */
import { installBinaries } from './binaries.ts'

installBinaries()
