#!/usr/bin/env node
/* global process -- importing `node:process` would open stdin, stdout and stderr */
import module from 'node:module'
import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'

// Process 1 loses a signal that has no listener. With one, the signal waits until the program takes it.
if (process.pid === 1) for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {})

if (Number.parseInt(process.versions.node) < 26) {
  console.error(`✗ RP1041 restate-preflight needs Node.js 26 or later; this is ${process.versions.node}.
  → Put this in front of the command: npx --yes --package node@26`)
  process.exit(2)
}

// Scripts ask for the version often, and loading the program takes several times as long as starting Node.js.
if (process.argv.length === 3 && ['--version', '-V'].includes(process.argv[2]) && printVersion())
  process.exit()

// Containers often run as a user without an entry in /etc/passwd. oclif asks there for what these variables lack, and would fail.
process.env.HOME ??= homeFolder()
process.env.SHELL ??= '/bin/sh'

// The default is a folder in /tmp, where other users could put code.
const cache = process.env.XDG_CACHE_HOME || join(process.env.HOME, '.cache')
if (isAbsolute(cache) && cache !== '/.cache') module.enableCompileCache(join(cache, 'restate-preflight'))

const { main } = module.createRequire(import.meta.url)('../dist/program.cjs')
await main(process.argv.slice(2))
// A socket that is still connecting would keep the process alive for minutes.
process.exit()

/** Prints the same line as oclif. Returns false if it cannot be written, so that the program reports the reason. */
function printVersion() {
  const { readFileSync, writeFileSync } = module.createRequire(import.meta.url)('node:fs')
  try {
    const { name, version } = JSON.parse(readFileSync(join(import.meta.dirname, '../package.json'), 'utf8'))
    writeFileSync(1, `${name}/${version} ${process.platform}-${process.arch} node-${process.version}\n`)
    return true
  } catch {
    return false
  }
}

/** Never a folder such as /tmp: other users could put a configuration there, which can run code. */
function homeFolder() {
  try {
    return homedir()
  } catch {
    return '/'
  }
}
