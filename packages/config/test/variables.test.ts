import { describe, expect, it } from 'vitest'
import { loadConfig } from '../src/load-config.ts'
import { resolveSettings } from '../src/resolve-settings.ts'
import { serveSettings } from '../src/serve-settings.ts'
import { withVariables } from '../src/variables.ts'
import { folderWith } from './folder.ts'

describe('variables in a configuration', () => {
  it('are replaced in every text, and escaped by a second dollar sign', () => {
    const value = { clusters: { a: { addresses: ['http://${HOST}:5122', '$${HOST}'], singleAddress: true } } }
    expect(withVariables(value, { HOST: 'n1' })).toEqual({
      value: { clusters: { a: { addresses: ['http://n1:5122', '${HOST}'], singleAddress: true } } },
      mistakes: [],
    })
  })

  it.each([
    [{ ADDR: 'n1:5122' }, 'n1:5122'],
    [{ ADDR: '' }, 'host:5122'],
    [{}, 'host:5122'],
  ])('can have a default, with %j', (env, value) => {
    expect(withVariables('${ADDR:-host:5122}', env)).toEqual({ value, mistakes: [] })
  })

  it.each(['${ADDR:?missing}', '${ADDR:-${OTHER}}'])('cannot be written as %s', (text) => {
    expect(withVariables(text, {}).mistakes).toEqual([
      { path: [], reason: expect.stringContaining('${ADDR:-TEXT}') },
    ])
  })

  it('must be set, and are reported together with all other mistakes, each with its line', async () => {
    await using folder = await folderWith({
      'restate-preflight.config.yaml': 'defaultCluster: ${NONE}\nfailOn: dire\n',
    })
    await expect(loadConfig({ cwd: folder.path, env: {} })).rejects.toMatchObject({
      code: 'RP1004',
      message: expect.stringMatching(/yaml:1: defaultCluster: .*NONE is not set\n.*yaml:2: failOn: "dire"/),
    })
  })

  it('of clusters and of serve only matter if they are used', async () => {
    await using folder = await folderWith({
      'restate-preflight.config.yaml': `clusters:
  a: { addresses: ['http://\${NONE}:5122'] }
  b: { addresses: ['http://n1:5122'] }
serve:
  alerts: [{ url: '\${SLACK_URL}' }]
`,
    })
    const config = await loadConfig({ cwd: folder.path, env: {} })
    const errorOf = (cluster: string) => resolveSettings({ flags: { cluster }, env: {}, config }).clusterError
    expect(errorOf('b')).toBeNull()
    expect(errorOf('a')).toMatchObject({
      code: 'RP1004',
      message: expect.stringMatching(/yaml:2: clusters.a.addresses\[0\]: .*NONE is not set$/),
    })
    expect(() => serveSettings(config, {}, {})).toThrow(/serve.alerts\[0\].url: .*SLACK_URL is not set$/)
  })
})
