/** What the proofs, the benchmarks and the tests in `e2e` put around a real cluster. */
export { type Pace, type Callers, callAll } from './callers.ts'
export { cliPath, runCli, measureCli, wrongClock } from './cli.ts'
export { type CounterService, serveCounter, registerService } from './counter-service.ts'
export { type Counter, counterIn } from './counter.ts'
export { whyNoCuts, groupOf, cut, reconnect } from './cut.ts'
export { installEarlierPackage } from './earlier-package.ts'
export { type EtcdServer, startEtcd } from './etcd.ts'
export { listen } from './listen.ts'
export { type ObjectStore, startObjectStore, snapshotSettings } from './object-store.ts'
export { whyNoOwnNetwork, enterOwnNetwork, unshare } from './own-network.ts'
export { findKeyIn } from './partitions.ts'
export { deleteMetadata } from '../raw-metadata.ts'
export { startReceiver } from './receiver.ts'
export { type Relay, startRelay } from './relay.ts'
export { type Bug, type Caller, openShop, type Shop, type Surroundings, workingDatabase } from './shop.ts'
export { skippedFor } from '../skip.ts'
export { Tally } from './tally.ts'
export { within, untilNoComplaint, until } from '../until.ts'
export {
  type Call,
  type Intervention,
  type Run,
  type Record,
  graceMs,
  answerMs,
  slowMs,
  verdictOn,
  suspects,
  isCalm,
} from './verdicts.ts'
export { setClockAhead, whyNoServerClock } from './server-clock.ts'
