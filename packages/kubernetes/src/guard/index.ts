export { type GuardProcess, runGuard } from './run-guard.ts'
