/** The JSON schemas of everything that `-o json` prints. Only the build and tests use this file, which also reads the types of the features. */
import { fileURLToPath } from 'node:url'
import { createGenerator } from 'ts-json-schema-generator'

/** Command → the type of its report. */
const types = {
  report: 'Report',
  'report-all': 'AllClustersReport',
  status: 'StatusReport',
  'status-all': 'AllClustersStatus',
  'can-i': 'CanIReport',
  'can-i-deployment': 'CanIDeploymentReport',
  calls: 'CallsReport',
  verify: 'VerifyReport',
  'can-i-configure': 'CanIConfigureReport',
  diff: 'DiffReport',
  history: 'HistoryReport',
  trend: 'TrendReport',
  forecast: 'ForecastReport',
  replay: 'ReplayReport',
  wait: 'WaitReport',
  plan: 'PlanReport',
  'waiver-list': 'WaiversReport',
  'metadata-get': 'MetadataGetReport',
  'metadata-list': 'MetadataListReport',
  'metadata-versions': 'MetadataVersionsReport',
  'metadata-diff': 'MetadataDiffReport',
}

const here = (path) => fileURLToPath(new URL(path, import.meta.url))

/** The schemas by name. They allow additional properties, because later versions may add some. */
export const reportSchemas = () => {
  const generator = createGenerator({
    path: here('../{engine,deployments,maintenance,node-settings}/src/index.ts'),
    tsconfig: here('tsconfig.lib.json'),
    additionalProperties: true,
    skipTypeCheck: true,
    topRef: false,
  })
  return new Map(Object.entries(types).map(([name, type]) => [name, generator.createSchema(type)]))
}
