/** With the guide's recipe for plugins, a freeze holds in the guard and the gate job, and `serve` runs the other rules. */
import assert from 'node:assert/strict'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { stripTypeScriptTypes } from 'node:module'
import { join } from 'node:path'
import { until } from '@restate-preflight/local-cluster/harness'
import { preflightImage } from '@restate-preflight/local-cluster/kubernetes'
import { lastReport } from '../chart.ts'
import { startRestate } from '../restate.ts'
import { blocksOf, root, type Stage } from '../stage.ts'
import { type Day, denialOf, installChartWith } from './day.ts'

export const houseRules: Day = async (stage, service) => {
  await startRestate(stage, '1.8.1', service)
  await installChartWith(stage, 'serve.persistence.enabled=false')
  const [dockerfile, build = '', upgrade = ''] = await blocksOf('run-in-kubernetes.md', 'Add your plugins')
  const image = await addImageWithRules(stage, dockerfile, build)
  const options = 'config.checks.acme/no-freeze.options'
  const unused = ['requests-signed', 'fsync-is-on', 'has-owner', 'retries-end', 'retention-fits']
  const turnedOff = unused.map((name) => `config.checks.acme/${name}=off`).join()
  await stage.shell(
    `${upgrade.trim()} --set ${options}.from=2000-01-01,${options}.until=2999-01-01,${turnedOff}`,
  )
  const images = () =>
    stage.kubectl(
      'get',
      'pods',
      '-l',
      'app.kubernetes.io/name=restate-preflight',
      '-o',
      'jsonpath={..spec..image}',
    )
  await until(
    'the old pods are gone',
    async () => (await images()).split(' ').every((one) => one === image),
    { everyMs: 1_000 },
  )

  const denial = await denialOf(stage, 'delete', 'pod', 'restate-1', '--dry-run=server')
  assert.match(denial ?? 'allowed', /frozen until 2999-01-01.*ask the release manager/)
  assert.match(await lastReport(stage), /2 of 8 custom checks ran/)
  assert.match(
    await runGate(stage, image, '--wait=30s'),
    /^refused.*frozen until 2999-01-01.*--skip acme\/no-freeze/s,
  )
  assert.match(await runGate(stage, image, '--wait=5m, --skip=acme/no-freeze'), /^passed.*acme +A +2 passed/s)
  return 'the guard and the gate job refused during the freeze, the job passed with --skip, and serve ran the other rules'
}

/** There is no registry, so the image of the Dockerfile is put together here. Returns its name. */
const addImageWithRules = async (stage: Stage, dockerfile: string, commands: string): Promise<string> => {
  const folder = join(stage.cwd, 'plugin')
  const manifest = {
    name: '@acme/preflight-rules',
    version: '0.1.0',
    type: 'module',
    exports: './rules.js',
    peerDependencies: { 'restate-preflight': '*' },
    peerDependenciesMeta: { 'restate-preflight': { optional: true } },
  }
  const source = await readFile(join(root, 'docs/examples/house-rules.ts'), 'utf8')
  const [, name = '', context = ''] = /docker build -t (\S+) (\S+)/.exec(commands) ?? []
  const [, from = '', to = ''] = /^COPY (\S+) (\S+)/m.exec(dockerfile) ?? []
  await mkdir(folder)
  await mkdir(join(stage.cwd, context))
  await writeFile(join(folder, 'package.json'), JSON.stringify(manifest))
  await writeFile(join(folder, 'rules.js'), stripTypeScriptTypes(source))
  await stage.shell(
    `export npm_config_offline=true npm_config_update_notifier=false\nnpm pack ./plugin\n${commands.replaceAll(/^docker .*/gm, '')}`,
  )
  const base = preflightImage(join(root, 'packages/cli'))
  await stage.kubernetes.addImage({
    ...base,
    name,
    files: { ...base.files, [to]: join(stage.cwd, context, from) },
  })
  return name
}

/** Runs the guide's job with these flags instead of its wait. Returns its result and its log. */
const runGate = async (stage: Stage, image: string, flags: string): Promise<string> => {
  const file = 'kubernetes-gate-job.yaml'
  const job = await readFile(join(stage.cwd, file), 'utf8')
  await writeFile(
    join(stage.cwd, 'own-job.yaml'),
    job.replace(/(?<=image: ).*/, image).replace('--wait=5m', flags),
  )
  const [start] = await blocksOf('run-in-kubernetes.md', 'Gate a deployment')
  const { all: log } = await stage.shell(start.replace(file, 'own-job.yaml'))
  const conditions = await stage.kubectl(
    'get',
    'job/restate-gate',
    '-o',
    'jsonpath={.status.conditions[*].type}',
  )
  return `${conditions.includes('Fail') ? 'refused' : 'passed'}\n${log}`
}
