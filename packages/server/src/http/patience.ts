import type { Records } from './records.ts'

/** Gives the result of a read, or the fallback as soon as the database is found to hang. */
export type Patience = <T>(read: () => Promise<T>, fallback: T) => Promise<T>

/** A read that takes longer is either large, or the database hangs. */
const suspicionMs = 250
/** A trivial query decides which. */
const pingMs = 750

/** Until a ping that took too long has ended, nothing is read. Otherwise, each request would add to the queries that wait. */
export const patienceWith = (ping: () => Promise<unknown>): Patience => {
  let hangs: Promise<boolean> | undefined
  let isLost = false
  const test = () =>
    (hangs ??= new Promise<boolean>((resolve) => {
      const timer = setTimeout(() => resolve((isLost = true)), pingMs)
      void Promise.allSettled([ping()]).then(() => {
        clearTimeout(timer)
        hangs = undefined
        resolve((isLost = false))
      })
    }))
  return async (read, fallback) => {
    if (isLost) return fallback
    const { promise: givenUp, resolve: giveUp } = Promise.withResolvers<typeof fallback>()
    const timer = setInterval(
      () => void test().then((isHanging) => isHanging && giveUp(fallback)),
      suspicionMs,
    )
    try {
      return await Promise.race([read(), givenUp])
    } finally {
      clearInterval(timer)
    }
  }
}

/** Records for pages, which show the last results without the history while it hangs. */
export const patientRecords = (records: Records, patience: Patience): Records => ({
  past: (...query) => patience(() => records.past(...query), null),
  timeline: (...query) => patience(() => records.timeline(...query), null),
  servicePast: (...query) => patience(() => records.servicePast(...query), null),
  storePast: (...query) => patience(() => records.storePast(...query), null),
  lastAudit: (...query) => patience(() => records.lastAudit(...query), null),
  auditPast: (...query) => patience(() => records.auditPast(...query), null),
  report: (...query) => patience(() => records.report(...query), null),
  alerts: (...query) => patience(() => records.alerts(...query), null),
  incident: (...query) => patience(() => records.incident(...query), null),
  incidents: (...query) => patience(() => records.incidents(...query), null),
  incidentPast: (...query) => patience(() => records.incidentPast(...query), null),
})
