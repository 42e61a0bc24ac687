/**
 * What Node.js 20 and 22 lack of Node.js 24, for which the source is written. Every bundle loads this first on these versions.
 * What cannot be supplied, such as SQLite, ends in RP1041 where it is needed.
 */
/* global AbortController, AbortSignal, DOMException, URL, process, setTimeout */
const { existsSync, readFileSync } = require('node:fs')
const tls = require('node:tls')
const workerThreads = require('node:worker_threads')
const zlib = require('node:zlib')

require('core-js/es/array/from-async')
require('core-js/es/async-disposable-stack')
require('core-js/es/disposable-stack')
require('core-js/es/iterator')
require('core-js/es/map/group-by')
require('core-js/es/object/group-by')
require('core-js/es/promise/with-resolvers')
require('core-js/es/set')

// 22.0 to 22.2 lack what 20.19 has.
URL.parse ??= (text, base) => (URL.canParse(text, base) ? new URL(text, base) : null)
process.getBuiltinModule ??= (name) => (require('node:module').isBuiltin(name) ? require(name) : undefined)

tls.getCACertificates ??= () => {
  const extra = process.env.NODE_EXTRA_CA_CERTS ?? ''
  return [...tls.rootCertificates, ...(existsSync(extra) ? [readFileSync(extra, 'utf8')] : [])]
}

// undici expects these two when it loads. We start no thread, and do not ask for Zstandard.
workerThreads.markAsUncloneable ??= () => undefined
zlib.createZstdDecompress ??= () => {
  throw new Error('this Node.js cannot read Zstandard')
}

// Before 22.16, a timeout inside of `AbortSignal.any` can be garbage collected, and the wait would have no deadline.
AbortSignal.timeout = (ms) => {
  const controller = new AbortController()
  const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError')
  setTimeout(() => controller.abort(reason), ms).unref()
  return controller.signal
}

// On stderr, this warning would look like a problem of the history.
const { emitWarning } = process
process.emitWarning = (warning, ...rest) => {
  if (!String(warning).startsWith('SQLite is an experimental')) emitWarning(warning, ...rest)
}
