/**
 * Proves that `can-i register --manifest` refuses what Restate refuses, and nothing else: an endpoint serves seeded manifests, and each
 * answer is compared with the dry run of a real server of each tested version.
 *
 *   npm run proof -- manifests [--runs 1000 --seed 1 --version 1.8.1]
 *
 * Exit code 1 with the smallest manifest on which they disagree.
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { openCluster } from '@restate-preflight/cluster'
import { parseManifest, withDeploymentFacts } from '@restate-preflight/cluster/deployments'
import { facts, PreflightError } from '@restate-preflight/core'
import { canIDeployment } from '@restate-preflight/deployments'
import { systemClock } from '@restate-preflight/engine'
import {
  developerAt,
  serveEndpoint,
  serverVersions,
  type ServerVersion,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { object } from '@restatedev/restate-sdk'
import * as fc from 'fast-check'
import { manifests } from './manifests/manifests.ts'

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '1000' },
    seed: { type: 'string', default: '1' },
    version: { type: 'string' },
  },
})

const prove = async (version: ServerVersion): Promise<void> => {
  await using local = await startCluster({ driver: 'processes', nodes: 1, version })
  await local.provision({ partitions: 1 })
  await local.waitUntilServing({ settled: false })
  const node = local.node('n1')
  const developer = developerAt(node)
  await using cart = await serveServices([object({ name: 'Cart', handlers: { add: async () => undefined } })])
  await developer.register(cart)
  let served = ''
  await using endpoint = await serveEndpoint((_, response) => {
    response.setHeader('content-type', 'application/vnd.restate.endpointmanifest.v4+json')
    response.end(served)
  })
  const options = { addresses: [], admin: async () => ({ url: node.adminUrl }) }
  await using cluster = openCluster(options)
  const snapshot = await cluster.collect({ needs: new Set([facts.adminApi.id]) })

  /** Null if the manifest is accepted. */
  const refusalOfRestate = (): Promise<string | null> =>
    developer.register(endpoint, { dry_run: true, force: false }).then(
      () => null,
      (error: unknown) => {
        if (!String(error).includes('restate_code')) throw error
        return String(error).replace(/ Discovery response.*/s, '')
      },
    )
  const ourRefusal = async (): Promise<string | null> => {
    try {
      const reads = { fact: 'registration', manifest: parseManifest(served, 'the file') } as const
      const { rule, because } = await canIDeployment({
        tool: { name: 'restate-preflight', version: '0.0.0' },
        source: {
          live: true,
          collect: ({ signal }) => withDeploymentFacts(snapshot, reads, options, signal),
        },
        question: { step: 'register', address: null, accept: [] },
        signal: AbortSignal.timeout(60_000),
        clock: systemClock,
      })
      assert.notEqual(rule, 'registry-unread', because)
      return rule === 'restate-refuses' ? because : null
    } catch (error) {
      if (PreflightError.is(error) && error.code === 'RP1051') return error.message
      throw error
    }
  }

  let refused = 0
  await fc.assert(
    fc.property(
      manifests.map((manifest) => JSON.stringify(manifest)),
      async (text) => {
        served = text
        const [theirs, ours] = await Promise.all([refusalOfRestate(), ourRefusal()])
        assert.equal(
          ours === null,
          theirs === null,
          `Restate ${version}: ${theirs ?? 'yes'}; can-i: ${ours ?? 'yes'}`,
        )
        if (theirs !== null) refused++
      },
    ),
    { seed: Number(values.seed), numRuns: Number(values.runs) },
  )
  console.log(
    `Restate ${version}: the same answer for ${values.runs} manifests with seed ${values.seed}, ${refused} of them refused`,
  )
}

const versions = serverVersions.filter((version) => version === (values.version ?? version))
assert.notEqual(versions.length, 0, `Use --version with one of: ${serverVersions.join(', ')}`)
for (const version of versions) await prove(version)
