import { whyNoPostgres } from '@restate-preflight/local-cluster'
import { describe } from 'vitest'
import { type TestBackend, usePostgres, useSqlite } from './backends.ts'
import { describeClocks } from './contract/clocks.ts'
import { describeCopies } from './contract/copies.ts'
import { describeFaults } from './contract/faults.ts'
import { describeMigration } from './contract/migration.ts'
import { describePostgres } from './contract/postgres.ts'
import { describeProblems } from './contract/problems.ts'
import { describeRuns } from './contract/runs.ts'
import { describeServices } from './contract/services.ts'
import { describeUrls } from './contract/urls.ts'
import { describeWatch } from './contract/watch.ts'
import { describeMetadata } from './contract/metadata.ts'

/** What a history does, whatever its database is. */
const describeContract = (backend: TestBackend) => {
  describeRuns(backend)
  describeProblems(backend)
  describeMigration(backend)
  describeServices(backend)
  describeMetadata(backend)
  describeClocks(backend)
  describeFaults(backend)
  describeWatch(backend)
  describeCopies(useSqlite(), backend)
}

describe('a history in SQLite', { timeout: 60_000 }, () => {
  describeContract(useSqlite())
})

// Skipped only if PostgreSQL is not installed, which the output shows, and never with CI=true.
describe.skipIf(whyNoPostgres())('a history in PostgreSQL', { timeout: 60_000 }, () => {
  const backend = usePostgres()
  describeContract(backend)
  describePostgres(backend)
  describeUrls(backend.server)
})
