import { defaultVersion } from '@restate-preflight/local-cluster'
import { describeOutages } from '../src/outage-suite.ts'

describeOutages(defaultVersion)
