import { openHistory } from '../src/index.ts'
import { runAt } from './runs.ts'

/** Records runs without end. Prints the ID of each one when it starts to record it, and again once it is recorded. */
const [file = '', name = 'shop'] = process.argv.slice(2)
await using history = await openHistory(file)
const { report, recording } = await runAt(0, { name })
for (let count = 0; ; count++) {
  const id = `${process.pid}-${count}`
  process.stdout.write(`started ${id}\n`)
  await history.record({ report: { ...report, run: { ...report.run, id } }, recording })
  process.stdout.write(`recorded ${id}\n`)
}
