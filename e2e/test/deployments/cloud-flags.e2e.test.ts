// @module-tag advice
import { skippedFor, whyNoOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { expect, it } from 'vitest'
import { withHost } from '../../src/hosts-file.ts'
import { runInOwnNetwork } from '../../src/own-network.ts'
import { binary, fixture } from '../../src/preflight.ts'

const hosts = await withHost(
  '201k0.env.eu.restate.cloud tunnel.eu.restate.cloud iamcredentials.googleapis.com',
  ['http://127.0.0.1'],
)
const skipped = skippedFor(whyNoOwnNetwork([...hosts, 'true']))

// Skipped only if there can be no network namespace, and never with CI=true.
it.skipIf(skipped)('Restate understands --gcp-* and --tunnel-name', async () => {
  const program = new URL('./cloud-flags.ts', import.meta.url)
  const { stdout } = await runInOwnNetwork(program, [binary(), fixture('')], hosts)
  const no = (because: string, detail: string, step: string) => ({
    exitCode: 5,
    because: expect.stringContaining(because) as string,
    blockers: [{ details: [expect.stringContaining(detail)] }],
    nextSteps: [{ text: expect.stringContaining(step) as string }],
  })
  expect(JSON.parse(stdout)).toMatchObject({
    audience: { exitCode: 0 },
    otherAudience: no('the endpoint denies Restate access', '403', '--gcp-audience'),
    noToken: no('Restate cannot get an ID token from Google', "audience 'refused'", 'credentials'),
    impersonation: no('Restate cannot get an ID token from Google', 'cart@example.com', 'credentials'),
    ownHeader: no('Restate refuses this deployment', 'X-Serverless-Authorization', 'flags'),
    tunnel: { exitCode: 0 },
    otherTunnel: no('Restate cannot reach the endpoint', '503', 'tunnel'),
  })
})

interface Comparison {
  readonly line: string
  readonly planned: readonly object[]
  readonly actual: readonly object[]
  readonly printed: string
}

// Skipped only if there can be no network namespace, and never with CI=true.
it.skipIf(skipped)('a custom rule reads a planned deployment as it is after the registration', async () => {
  const program = new URL('./planned-deployment.ts', import.meta.url)
  const { stdout } = await runInOwnNetwork(program, [binary(), fixture('')], hosts)
  const comparisons = JSON.parse(stdout) as readonly Comparison[]
  expect(comparisons).toHaveLength(14)
  expect(JSON.stringify(comparisons[2]?.planned)).toContain('--metadata=git.commit.sha=8f3b1c9e')
  for (const { line, planned, actual, printed } of comparisons) {
    // Restate chooses the time, and the ID of a new deployment.
    const chosen = {
      createdAt: expect.any(String) as string,
      ...(!line.includes('--force') && { id: 'dp_new' }),
    }
    expect.soft(planned, line).toEqual(actual.with(-1, { ...actual.at(-1), ...chosen }))
    expect.soft(printed, line).not.toContain('s3cr3t')
  }
})
