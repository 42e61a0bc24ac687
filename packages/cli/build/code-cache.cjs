/**
 * The compile cache of Node.js holds only the top level of a file, so each run compiles the functions that it calls again. This cache is
 * written when a run ends, and includes them.
 */
/* global process */
const { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } = require('node:fs')
const { getCompileCacheDir } = require('node:module')
const { dirname, join } = require('node:path')
const { cachedDataVersionTag, deserialize, serialize } = require('node:v8')
const { Script } = require('node:vm')
const { crc32 } = require('node:zlib')

/** After this time, V8 discards the code of functions that were not called again. */
const codeLifetimeSeconds = 30

/** Compiles a file. The cache is in the folder of the compile cache of Node.js, and is off if that is off. */
exports.cachedScript = (filename) => {
  const source = readFileSync(filename)
  const folder = getCompileCacheDir()
  if (folder === undefined) return new Script(source.toString(), { filename })

  const file = join(folder, `script-${crc32(filename)}`)
  const sourceChecksum = crc32(source)
  const cache = readCache(file, sourceChecksum)
  const script = new Script(source.toString(), { filename, cachedData: cache?.code })
  const known = script.cachedDataRejected === false ? cache.uses : []
  const v8Settings = cachedDataVersionTag()
  process.once('exit', (exitCode) => {
    const added = usesOf(process.argv.slice(2), exitCode).filter((use) => !known.includes(use))
    // `serve` changes flags of V8, and other runs would reject its code.
    if (added.length === 0 || cachedDataVersionTag() !== v8Settings) return
    if (process.uptime() > codeLifetimeSeconds) return
    const code = script.createCachedData()
    writeCache(file, { uses: [...known, ...added], checksum: crc32(code, sourceChecksum), code })
  })
  return script
}

/** A command with a new flag or a new result calls other functions, so the cache is written again. Values are not stored. */
function usesOf([command, ...words], exitCode) {
  const flags = words.flatMap((word) => /^--?[a-z-]+/.exec(word) ?? [])
  return [exitCode, ...flags].map((part) => crc32(`${command} ${part}`))
}

/** V8 would run damaged code, and the code of another source with the same length. */
function readCache(file, sourceChecksum) {
  try {
    const cache = deserialize(readFileSync(file))
    return cache.checksum === crc32(cache.code, sourceChecksum) && Array.isArray(cache.uses) ? cache : null
  } catch {
    return null
  }
}

/** Other runs may read the file meanwhile. */
function writeCache(file, cache) {
  const draft = `${file}.${process.pid}`
  try {
    mkdirSync(dirname(file), { recursive: true })
    try {
      writeFileSync(draft, serialize(cache), { mode: 0o600 })
      renameSync(draft, file)
    } finally {
      rmSync(draft, { force: true })
    }
  } catch {
    // With a full or read-only disk, the next run is only slower.
  }
}
