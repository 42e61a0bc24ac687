import { absentGuard } from './absent-guard.ts'
import { crashingConfiguration } from './crashing-configuration.ts'
import type { Day } from './day.ts'
import { houseRules } from './house-rules.ts'
import { hungNodes } from './hung-nodes.ts'
import { lostFeatures } from './lost-features.ts'
import { lostMachineOfAll, lostMachineOfOne, lostMachineOfThree } from './lost-machine.ts'
import { lostRegistry } from './lost-registry.ts'
import { operatorObjects } from './operator.ts'
import { operatorReplacement, operatorScaling } from './operator-scaling.ts'
import { appliedTemplate, renewedCertificate } from './renewed-certificate.ts'
import { twoStatefulSets } from './two-stateful-sets.ts'

/** The days on which the guard or our advice must not become the outage, by their names for `--scenario`. Each has a new cluster. */
export const days: ReadonlyMap<string, Day> = new Map([
  ['house-rules', houseRules],
  ['lost-machine-of-one', lostMachineOfOne],
  ['lost-machine-of-three', lostMachineOfThree],
  ['lost-machine-of-all', lostMachineOfAll],
  ['lost-features', lostFeatures],
  ['lost-registry', lostRegistry],
  ['hung-nodes', hungNodes],
  ['crashing-configuration', crashingConfiguration],
  ['renewed-certificate', renewedCertificate],
  ['applied-template', appliedTemplate],
  ['absent-guard', absentGuard],
  ['two-stateful-sets', twoStatefulSets],
  ['operator-objects', operatorObjects],
  ['operator-scaling', operatorScaling],
  ['operator-replacement', operatorReplacement],
])
