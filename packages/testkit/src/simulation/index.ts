/**
 * Simulated clusters: real gRPC servers in this process that answer like Restate nodes, based on a seeded model.
 * See `docs/explanation/simulated-clusters.md` for their accuracy.
 * @packageDocumentation
 */
export {
  simulate,
  type SimulatedCluster,
  type SimulatedNode,
  type SimulatedNodeOptions,
  type SimulationOptions,
} from './simulate.ts'
export type { SimulatedServices } from './answers/admin-api.ts'
export type { Step } from './steps.ts'
export type { Damage, DamagedKey } from './model/corrupt.ts'
export type { SimulatedRole, SimulatedVersion } from './model/state.ts'
export { scenarios, type Scenario, type ScenarioName } from './scenarios.ts'
