/**
 * Gives one running server a wrong clock. Restate is linked statically, so no library can be preloaded, and namespaces do not shift the
 * time of day. The process therefore gets its own copy of the kernel's `clock_gettime`, which adds an offset.
 */
import { closeSync, openSync, readFileSync, readSync, writeSync } from 'node:fs'

/** Why this machine cannot shift the clock of a server; null if it can. */
export const whyNoServerClock = (): string | null =>
  process.platform === 'linux' && process.arch === 'x64' ? null : 'it needs Linux on x64'

/** Sets the clock of a child process ahead, until that process ends. */
export const setClockAhead = (pid: number, seconds: number): void => {
  const [, from = '', to = ''] =
    /^(\w+)-(\w+) .*\[vdso\]$/m.exec(readFileSync(`/proc/${pid}/maps`, 'utf8')) ?? []
  const start = Number.parseInt(from, 16)
  const image = Buffer.alloc(Number.parseInt(to, 16) - start)
  const memory = openSync(`/proc/${pid}/mem`, 'r+')
  try {
    readSync(memory, image, 0, image.length, start)
    const code = assembleClock(seconds)
    const [entry, free] = [findSymbol(image, '__vdso_clock_gettime'), image.length - code.length]
    const jump = Buffer.of(0xe9, 0, 0, 0, 0)
    jump.writeInt32LE(free - entry - jump.length, 1)
    writeSync(memory, code, 0, code.length, start + free)
    writeSync(memory, jump, 0, jump.length, start + entry)
  } finally {
    closeSync(memory)
  }
}

const assembleClock = (seconds: number): Buffer => {
  const offset = Buffer.alloc(4)
  offset.writeInt32LE(seconds)
  return Buffer.concat([
    // mov eax, SYS_clock_gettime; syscall
    Buffer.of(0xb8, 228, 0, 0, 0, 0x0f, 0x05),
    // cmp edi, CLOCK_REALTIME_COARSE; je add; test edi, edi; jne end
    Buffer.of(0x83, 0xff, 5, 0x74, 4, 0x85, 0xff, 0x75, 7),
    // add: add qword [rsi], offset
    Buffer.of(0x48, 0x81, 0x06, ...offset),
    // end: ret
    Buffer.of(0xc3),
  ])
}

const dynamicSymbols = 11

/** The offset of a function in an ELF image. */
const findSymbol = (image: Buffer, name: string): number => {
  const readOffset = (at: number): number => Number(image.readBigUInt64LE(at))
  const sections = Array.from({ length: image.readUInt16LE(60) }, (_, index) => readOffset(40) + 64 * index)
  const table = sections.find((at) => image.readUInt32LE(at + 4) === dynamicSymbols) ?? 0
  const names = readOffset((sections[image.readUInt32LE(table + 40)] ?? 0) + 24)
  const first = readOffset(table + 24)
  for (let at = first; at < first + readOffset(table + 32); at += 24) {
    const own = names + image.readUInt32LE(at)
    if (image.toString('latin1', own, image.indexOf(0, own)) === name) return readOffset(at + 8)
  }
  throw new Error(`The vDSO has no ${name}.`)
}
