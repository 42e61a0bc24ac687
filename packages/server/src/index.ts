export { sharedScheduler } from './fleet/shared-scheduler.ts'
export type { SetupSource } from './reload.ts'
export { serve } from './serve.ts'
export type { Probe, Schedule, Setup } from './setup.ts'
