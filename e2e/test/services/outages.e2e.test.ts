// @module-tag one-node
// @module-tag slow
import { defaultVersion } from '@restate-preflight/local-cluster'
import { describeOutages } from './outage-suite.ts'

describeOutages(defaultVersion)
