/** With `node --import`, this shifts the time of one process by `CLOCK_AHEAD_MS`, as if the clock of its machine were wrong. */
const aheadMs = Number(process.env['CLOCK_AHEAD_MS'])
const realNow = Date.now

Date.now = () => realNow() + aheadMs
globalThis.Date = new Proxy(Date, {
  construct: (real, given, target) =>
    Reflect.construct(real, given.length === 0 ? [Date.now()] : given, target) as Date,
})
