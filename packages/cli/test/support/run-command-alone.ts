import { interruptible } from '../../src/processes/interruption.ts'
import { isCommandRunning, runCommand } from '../../src/processes/run-command.ts'

/** Runs a command as `gate`, `plan` or `verify` does, in a process of its own: signals and terminals are those of a process. */
const caller = process.env['RUN_AS'] ?? 'gate'
using run = caller === 'gate' ? undefined : interruptible()
using announcement = setInterval(() => {
  if (!isCommandRunning()) return
  console.error('started')
  clearInterval(announcement)
}, 10)
const ended = await runCommand(process.argv.slice(2), {
  shell: caller === 'plan',
  ...(caller === 'verify' && run !== undefined && { until: run.signal }),
})
process.exitCode = typeof ended === 'number' ? ended : ended.exitCode
