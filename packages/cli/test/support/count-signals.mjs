/* global process, console */
// Prints each signal that it receives. SIGUSR2 ends it.
import { setTimeout } from 'node:timers'

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => console.log(`got ${signal}`))
process.on('SIGUSR2', () => process.exit(9))
setTimeout(() => process.exit(1), 60_000)
console.log(`ready ${process.pid}`)
