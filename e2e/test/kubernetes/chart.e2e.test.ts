// @module-tag commands
import { cp, mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { repository } from '../../src/action-runner.ts'
import { chartFolder, helm, noHelm, render, type Rendered } from '../../src/chart.ts'
import { program } from '../../src/program.ts'
import { fixture } from '../../src/preflight.ts'

const promtool = program('promtool', 'promtool')

const find = (objects: readonly Rendered[], kind: string, suffix = '') =>
  objects.find((one) => one.kind === kind && one.metadata.name.endsWith(suffix))
const podOf = (objects: readonly Rendered[], component: string) =>
  find(objects, 'Deployment', component)?.spec?.['template']
const kindsOf = (objects: readonly Rendered[]) => objects.map(({ kind }) => kind)

// Skipped only if Helm is not installed, which the output shows, and never with CI=true.
describe.skipIf(noHelm !== undefined)('the Helm chart', () => {
  it('passes helm lint, and has the version of the command', async () => {
    const image = '--set=image.repository=registry.example/restate-preflight'
    expect(await helm(['lint', '--strict', image, chartFolder])).toContain('0 chart(s) failed')
    const { version } = JSON.parse(await readFile(join(repository, 'packages/cli/package.json'), 'utf8')) as {
      readonly version: string
    }
    expect(parse(await helm(['show', 'chart', chartFolder]))).toMatchObject({ version, appVersion: version })
  })

  it.each([
    [{ image: {} }, 'No image is published yet'],
    [{ image: { repository: 'registry.example/restate-preflight:0.1.0' } }, 'repository'],
    [{ gaurd: { enabled: false } }, 'gaurd'],
    [{ guard: { failurePolicy: 'fail' } }, 'failurePolicy'],
    [{ guard: { replicas: 0 } }, 'replicas'],
    [{ restate: { statefulSet: "x' || true || 'x" } }, 'statefulSet'],
    [{ pods: { labels: { team: 7 } } }, 'team'],
    [{ serve: { replicas: 2 } }, 'Several replicas of serve need a shared history'],
    [{ config: { history: { file: 'history.db' } } }, 'Remove config.history'],
    [{ config: { serve: { listen: '0.0.0.0:80' } } }, 'Remove config.serve.listen'],
    [{ guard: { enabled: false }, serve: { enabled: false } }, 'Nothing to install'],
  ])('refuses the values %j', async (values, reason) => {
    await expect(render(values)).rejects.toMatchObject({
      stderr: expect.stringContaining(reason),
    })
  })

  it('renders the same objects each time, as Argo CD needs', async () => {
    expect(await render()).toEqual(await render())
  })

  it.each([
    [{}, 'Fail'],
    [{ failurePolicy: 'Ignore' }, 'Ignore'],
    [{ mode: 'warn' }, 'Ignore'],
  ])('with the guard %j has the failure policy %s', async (guard, failurePolicy) => {
    expect(find(await render({ guard }), 'ValidatingWebhookConfiguration')).toMatchObject({
      webhooks: [{ failurePolicy }, {}],
    })
  })

  it('can get the certificate from cert-manager', async () => {
    const objects = await render({ guard: { certManager: { enabled: true } } })
    expect(find(objects, 'ValidatingWebhookConfiguration')?.metadata).toMatchObject({
      annotations: { 'cert-manager.io/inject-ca-from': 'restate/restate-preflight-guard' },
    })
    expect(find(objects, 'Certificate', 'guard')?.spec).toEqual({
      dnsNames: ['restate-preflight-guard.restate.svc'],
      secretName: 'restate-preflight-guard-issued',
      issuerRef: { name: find(objects, 'Issuer', 'ca')?.metadata.name },
    })
    expect(JSON.stringify(podOf(objects, 'guard'))).toContain('"restate-preflight-guard-issued"')
  })

  it('leaves out what is disabled or replaced', async () => {
    const serve = { replicas: 2, postgres: { secret: 'database' }, readZones: false }
    const objects = await render({ guard: { enabled: false }, serve, networkPolicy: { enabled: false } })
    expect(kindsOf(objects).toSorted()).toEqual([
      'ConfigMap',
      'Deployment',
      'PodDisruptionBudget',
      'Role',
      'RoleBinding',
      'Secret',
      'Service',
      'ServiceAccount',
    ])
  })

  it('can restrict the webhook to the API server, without closing the metrics', async () => {
    const apiServer = [{ ipBlock: { cidr: '172.16.0.0/28' } }]
    const objects = await render({ networkPolicy: { apiServer } })
    expect(find(objects, 'NetworkPolicy', 'guard')?.spec?.['ingress']).toEqual([
      { ports: [{ port: 9123 }] },
      { ports: [{ port: 9443 }], from: apiServer },
    ])
  })

  describe('with secrets of serve', () => {
    const config = {
      clusters: { shop: { namespace: 'restate', ingress: { token: '${INGRESS_TOKEN}' } } },
      serve: { alerts: [{ url: '${SLACK_URL}' }, { url: 'https://hooks.example/literal' }] },
      checks: { 'health/x': { options: { key: '${NEEDED:-none}' } } },
    }
    const secret = { secretRef: { name: 'variables' } }
    const containerOf = (objects: readonly Rendered[], component: string) =>
      (podOf(objects, component) as { spec: { containers: readonly [object] } }).spec.containers[0]

    it('gives the guard the history of serve in PostgreSQL, with its password', async () => {
      const password = {
        name: 'PGPASSWORD',
        valueFrom: { secretKeyRef: { name: 'database', key: 'password' } },
      }
      const objects = await render({ serve: { postgres: { secret: 'database' }, env: [password] } })
      const secretKeyRef = { name: 'database', key: 'uri' }
      for (const component of ['serve', 'guard'])
        expect(containerOf(objects, component)).toMatchObject({
          env: expect.arrayContaining([
            { name: 'RESTATE_PREFLIGHT_HISTORY', valueFrom: { secretKeyRef } },
            password,
          ]) as unknown,
        })
    })

    it('passes the last run of serve to the guard, unless they share PostgreSQL', async () => {
      const variable = { name: 'RESTATE_PREFLIGHT_LAST_RUN', value: 'restate/restate-preflight-last-run' }
      const objects = await render()
      expect(find(objects, 'ConfigMap', 'last-run')).toBeDefined()
      for (const component of ['serve', 'guard'])
        expect(containerOf(objects, component)).toMatchObject({ env: expect.arrayContaining([variable]) })
      for (const serve of [{ postgres: { secret: 'database' } }, { enabled: false }])
        expect(JSON.stringify(await render({ serve }))).not.toContain('last-run')
    })

    it('gives the guard only the variables and the configuration that it reads', async () => {
      const env = [
        { name: 'INGRESS_TOKEN', value: 'a' },
        { name: 'RESTATE_AUTH_TOKEN', value: 'b' },
      ]
      const serve = { volumes: [{ name: 'of-serve', secret: { secretName: 'of-serve' } }] }
      const objects = await render({ config, pods: { env, envFrom: [secret] }, serve })
      const ofGuard = JSON.stringify([podOf(objects, 'guard'), find(objects, 'ConfigMap', 'guard-config')])
      expect(ofGuard).not.toMatch(/SLACK_URL|INGRESS_TOKEN|hooks\.example|of-serve|envFrom/)
      expect(ofGuard.match(/"name":"RESTATE_AUTH_TOKEN"/g)).toHaveLength(1)
      const secretKeyRef = { name: 'variables', key: 'NEEDED', optional: true }
      expect(containerOf(objects, 'guard')).toMatchObject({
        env: expect.arrayContaining([env[1], { name: 'NEEDED', valueFrom: { secretKeyRef } }]),
      })
      expect(containerOf(objects, 'serve')).toMatchObject({
        env: expect.arrayContaining(env),
        envFrom: [secret],
      })
      expect(JSON.stringify(podOf(objects, 'serve'))).toContain('of-serve')
    })

    it.each([
      ['several Secrets', config, [secret, { secretRef: { name: 'more' } }]],
      ['plugins', { ...config, plugins: ['/plugins/own.ts'] }, [secret]],
    ])('keeps giving the guard all of pods.envFrom with %s', async (_, own, envFrom) => {
      expect(containerOf(await render({ config: own, pods: { envFrom } }), 'guard')).toMatchObject({
        envFrom,
      })
    })
  })

  it('leaves out the admission policy before Kubernetes 1.30', async () => {
    const args = ['template', chartFolder, '--set=image.repository=image', '--kube-version']
    expect(await helm([...args, '1.29.3-eks-1'])).not.toContain('ValidatingAdmissionPolicy')
    expect(await helm([...args, '1.30.0-eks-1'])).toContain('ValidatingAdmissionPolicy')
  })

  it('keeps values as text', async () => {
    const text = '{{ fail "evaluated" }}: "a" \'b\' #c\n---\nkind: Secret\n  ${X} \\n ü'
    const config = { clusters: { '010': { addresses: [text] } }, timeout: 12_345_678, profile: 'no' }
    const pods = { annotations: { note: text }, labels: { on: 'yes' }, env: [{ name: 'N', value: text }] }
    const objects = await render({ config, waivers: text, pods })
    const data = objects.find(({ metadata }) => metadata.name === 'restate-preflight')?.data ?? {}
    expect(parse(data['restate-preflight.config.yaml'] ?? '')).toEqual(config)
    expect(data['waivers.yaml']).toBe(text)
    expect(podOf(objects, 'guard')).toMatchObject({
      metadata: { annotations: pods.annotations, labels: pods.labels },
      spec: { containers: [{ env: expect.arrayContaining(pods.env) }] },
    })
  })

  it('has pods that cannot write to their image, and that the documented networkPeers select', async () => {
    const objects = await render()
    for (const component of ['guard', 'serve'])
      expect(podOf(objects, component)).toMatchObject({
        metadata: { labels: { 'reads-restate-nodes': 'true' } },
        spec: { containers: [{ securityContext: { readOnlyRootFilesystem: true } }] },
      })
  })

  // Skipped only if there is no promtool, and never with CI=true.
  it.skipIf(promtool.skip !== undefined)(
    'has alerts that fire when they should, also those of the recipe',
    async () => {
      const enabled = { enabled: true, labels: { release: 'monitoring' } }
      const objects = await render({
        serviceMonitor: enabled,
        prometheusRule: enabled,
      })
      expect(find(objects, 'ServiceMonitor', 'serve')).toMatchObject({
        metadata: { labels: enabled.labels },
        spec: {
          endpoints: [
            {
              honorLabels: true,
              authorization: { credentials: { name: 'restate-preflight-token', key: 'token' } },
            },
          ],
        },
      })
      const groups = objects
        .filter(({ kind }) => kind === 'PrometheusRule')
        .flatMap(({ spec }) => spec?.['groups'])
      const rules = JSON.stringify({ groups })
      const cwd = await mkdtemp(fixture('rules-'))
      await writeFile(join(cwd, 'rules.json'), rules)
      await cp(join(repository, 'e2e/fixtures/chart-alerts.test.yaml'), join(cwd, 'test.yaml'))
      await cp(join(repository, 'e2e/fixtures/serve-alerts.test.yaml'), join(cwd, 'serve.yaml'))
      await execa('promtool', ['check', 'rules', 'rules.json'], { cwd, timeout: 60_000 })
      await execa('promtool', ['test', 'rules', 'test.yaml', 'serve.yaml'], { cwd, timeout: 60_000 })

      const recipe = await readFile(join(repository, 'docs/examples/recipes/prometheus-rules.yaml'), 'utf8')
      for (const name of recipe.match(/(?<=alert: )\w+|restate_preflight_\w+/g) ?? [])
        expect(rules).toContain(name)
      await writeFile(join(cwd, 'rules.json'), recipe)
      await execa('promtool', ['test', 'rules', 'serve.yaml'], { cwd, timeout: 60_000 })
    },
  )
})
