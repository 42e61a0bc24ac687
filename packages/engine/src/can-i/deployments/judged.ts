import type { CanIDeploymentReport } from './deployment-report.ts'
import type { Ruling } from './ruling.ts'

/** The answer to a question about a deployment. */
export interface Judged extends Ruling, Pick<CanIDeploymentReport, 'deployment' | 'notes' | 'unused'> {
  /** Set if the answer needs another read after this many milliseconds. */
  readonly recheckMs?: number | undefined
}
