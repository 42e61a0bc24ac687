import {
  defaultVersion,
  restateBinary,
  restatectlBinary,
  serverBinary,
} from '@restate-preflight/local-cluster'
import type { CommandLine } from '../goals/peer.ts'
import type { Site } from './site.ts'

/** A command to measure. */
export interface Line {
  readonly args: string
  /** Default: the words of `args` before the first flag. */
  readonly name?: string
  /** Default 0. */
  readonly exitCode?: number
  /** Restate's own command for the same answer. */
  readonly peer?: CommandLine
  /** Whether it takes so long that it runs only once. */
  readonly isLong?: boolean
  /** A file or folder that the command writes. It is deleted before each run. */
  readonly writes?: string
  /** The file that is copied to `writes` before each run. */
  readonly startsAs?: string
}

/** The rule of `rules.mjs` has 300 findings at the usual size, and `some.yaml` accepts 90 of them. */
export const listFiles = (scale: number): Readonly<Record<string, string>> => ({
  'rules.yaml': 'plugins: [./rules.mjs]',
  'rules.mjs': `import { defineCheck, definePlugin, facts } from 'restate-preflight'
    export default definePlugin('acme', [defineCheck({
      id: 'acme/https', should: 'deployments use HTTPS', severity: 'high', facts: { cluster: facts.nodesConfiguration },
      run({ report }) {
        for (let id = 0; id < ${300 * scale}; id++) report('dp' + id + ' has no HTTPS', { key: 'dp' + id, fix: 'Move it.' })
      },
    })])`,
  'some.yaml': JSON.stringify({
    waivers: Array.from({ length: 90 * scale }, (_, id) => ({
      id: `dp${id}`,
      fingerprint: `acme/https:reported:cluster=cluster#dp${id}`,
      reason: 'it moves next week',
      expires: new Date(Date.now() + 86_400_000).toISOString(),
    })),
  }),
  'restate.toml': 'log-filter = "info"\n',
})

/**
 * The commands, in an order in which each finds the files that it needs. `guard` answers as `can-i stop` does, and `config init` and
 * `autocomplete` only write a fixed text.
 */
export const listLines = (
  { cluster, replaced, latest, next }: Site,
  period: string,
  run: string,
): readonly Line[] => {
  const { address, adminUrl } = cluster.node('n1')
  const at = `-s ${address}`
  const judged = `${at} --fail-on never`
  const restatectl = (words: string): CommandLine => [restatectlBinary(), '-s', address, ...words.split(' ')]
  const restate = (words: string): CommandLine => [
    'env',
    `RESTATE_ADMIN_URL=${adminUrl}`,
    restateBinary(),
    ...words.split(' '),
  ]
  const rules = '--config rules.yaml --from snapshot.json --fail-on never'
  return [
    { args: `check ${judged} --save-snapshot snapshot.json` },
    { args: `check audit ${judged}` },
    { args: `gate ${judged} -- true` },
    { args: `status ${at}`, peer: restatectl('status') },
    { args: `wait --for serving ${at}` },
    { args: `calls ${at}` },
    { args: `calls Service0/add ${at}`, peer: restate('invocations list --service Service0 --handler add') },
    { args: `verify ${latest} --for 1s ${at}`, name: 'verify' },
    { args: `replay ${next} ${at}`, name: 'replay' },
    { args: `can-i register ${next} ${at}`, name: 'can-i register' },
    { args: `can-i remove deployment ${replaced} ${at}`, name: 'can-i remove deployment' },
    { args: `can-i stop n3 ${at}` },
    { args: `can-i restart n3 ${at}` },
    { args: `can-i remove n3 ${at}`, exitCode: 5 },
    { args: `can-i upgrade n3 --to ${defaultVersion} ${at}` },
    {
      args: `can-i configure restate.toml --config rules.yaml --server ${serverBinary(defaultVersion)}`,
      name: 'can-i configure',
    },
    { args: `plan rolling-restart ${at}` },
    { args: `plan upgrade --to ${defaultVersion} ${at}` },
    { args: `metadata list ${at}` },
    { args: `metadata get schema_registry ${at}`, peer: restatectl('metadata get --key schema_registry') },
    { args: `metadata versions ${at}` },
    { args: `metadata diff n1 n2 ${at}` },
    { args: `capture ${at} -o capture.json.gz` },
    { args: 'diff snapshot.json snapshot.json', name: 'diff' },
    { args: `check ${rules} -o json=findings.json`, name: 'check --from, with findings' },
    { args: `check ${rules} --waivers some.yaml --skip acme`, name: 'check --from, with waivers' },
    { args: `check ${rules} --waivers some.yaml -o json=waived.json`, name: 'check --from, with both' },
    { args: 'waiver list --config rules.yaml --waivers some.yaml --from waived.json' },
    {
      args: `waiver add --check acme/https --for 1d --reason later --config rules.yaml --waivers new.yaml ${at}`,
      writes: 'new.yaml',
    },
    {
      args: 'waiver remove dp0 --config rules.yaml --waivers new.yaml',
      name: 'waiver remove',
      writes: 'new.yaml',
      startsAs: 'some.yaml',
    },
    { args: `history show ${run}`, name: 'history show' },
    { args: `history --last ${period}` },
    { args: `history diff ${period}`, name: 'history diff' },
    { args: 'history export', isLong: true },
    { args: 'history copy history.db copy.db', name: 'history copy', writes: 'copy.db', isLong: true },
    { args: 'history copy history.db copy.db', name: 'history copy, again' },
    { args: 'trend service-call-rate --last 24h', name: 'trend, a day' },
    { args: `trend service-call-rate --last ${period}`, name: 'trend, everything' },
    { args: 'forecast' },
    { args: 'checks list' },
    { args: 'config print' },
    { args: 'config validate --config rules.yaml' },
    { args: 'explain health/node-alive' },
    { args: 'plugin list' },
    { args: 'plugin new rules', name: 'plugin new', writes: 'rules' },
    { args: 'help' },
    { args: 'version' },
  ]
}
