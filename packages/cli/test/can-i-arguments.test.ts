import { describe, expect, it } from 'vitest'
import type { DeploymentFlags } from '../src/flags/deployment-flags.ts'
import { askToRegister, askToRemove } from '../src/commands/can-i/deployment-question.ts'

const questionIn = (line: string, flags: DeploymentFlags = {}, adminUrl: string | null = null) => {
  const [, question, name] = /^(register|remove deployment) ?(.+)?$/.exec(line) ?? []
  return question === 'register' ? askToRegister(name, flags, adminUrl, {}) : askToRemove(name, flags)
}

describe('the arguments of can-i', () => {
  it('keep secrets out of the question', () => {
    const flags = { 'extra-header': ['X-Key=a=b', 'Authorization: Bearer c'], accept: ['public:A, public:B'] }
    expect(questionIn('register http://cart?key=1', flags)).toMatchObject({
      question: { address: 'http://cart', accept: ['public:A', 'public:B'] },
      reads: {
        candidate: { address: 'http://cart?key=1', headers: { 'x-key': 'a=b', authorization: 'Bearer c' } },
      },
    })
  })

  it('show the options of the deployment to custom checks, without the values of headers', () => {
    const flags = { 'extra-header': ['X-Key=s3cr3t'], metadata: ['release=3', 'db=https://u:s3cr3t@db'] }
    const { question } = questionIn('register http://cart?key=s3cr3t', flags)
    expect(question).toHaveProperty('options', {
      flags: ['--metadata=db=***', '--metadata=release=3'],
      headerNames: ['x-key'],
      isAddressPartial: true,
    })
    expect(JSON.stringify(question)).not.toContain('s3cr3t')
  })

  it("show custom checks the metadata that Restate's CLI adds on GitHub, which is not a change of its own", () => {
    const env = { GITHUB_SHA: 'c0ffee', GITHUB_REPOSITORY: 'acme/shop', GITHUB_RUN_ID: '' }
    const { question, reads } = askToRegister(
      'http://cart',
      { metadata: ['github.repository=own'] },
      null,
      env,
    )
    expect(question).toHaveProperty('options.flags', [
      '--metadata=git.commit.sha=c0ffee',
      '--metadata=github.repository=own',
    ])
    expect(reads).toHaveProperty('candidate.metadata', { 'github.repository': 'own' })
  })

  it('take the flags of restate deployments register', () => {
    const flags = { 'gcp-audience': 'cart', metadata: ['commit=a=b'], force: true }
    expect(questionIn('register https://cart', flags)).toMatchObject({
      question: { force: true, sendsIdToken: true },
      reads: { candidate: { idToken: { audience: 'cart' }, metadata: { commit: 'a=b' }, isBreaking: true } },
    })
  })

  it.each([
    ['cart:9080', 'http/cart/9080/'],
    ['https://cart/v8?key=1', 'https/cart/443/v8'],
  ])('lead to %s through a tunnel', (address, path) => {
    const adminUrl = 'https://201k0.env.eu.restate.cloud:9070'
    expect(questionIn(`register ${address}`, { 'tunnel-name': 'prod' }, adminUrl).question).toMatchObject({
      address: `https://tunnel.eu.restate.cloud:9080/201k0/prod/${path}`,
    })
  })

  it.each<[string, object, string]>([
    ['register cart', { 'tunnel-name': 'prod' }, 'about https://PROXY:9080/ID/prod/http/cart/80/'],
    ['register cart', { 'tunnel-name': 'a/b' }, 'Invalid name for --tunnel-name'],
    ['register cart', { metadata: ['commit'] }, 'Invalid value for --metadata'],
    ['register cart', { 'used-within': '5' }, 'Invalid duration for --used-within'],
    [
      'register arn:aws:lambda:eu:0:function:f:1',
      { 'gcp-id-token': true },
      '--gcp-id-token is only for a URL',
    ],
    ['register', {}, 'Name the deployment'],
    ['register http://cart/***5d41c0a7/', {}, 'Use the whole address'],
    ['register manifest.json', {}, 'To ask about a file, use --manifest manifest.json.'],
    ['register cart', { accept: ['all'] }, 'Invalid value for --accept: "all"'],
    ['register cart', { 'extra-header': ['s3cr3t'] }, 'Invalid value for --extra-header. Use'],
    ['register cart', { 'assume-role-arn': 'arn:x' }, 'only for an ARN'],
    ['register', { manifest: 'missing.json' }, 'Cannot read the manifest missing.json'],
    ['register', { manifest: '/dev/zero' }, 'larger than 16 MiB'],
    ['remove deployment', {}, 'Name the deployment'],
    ['remove deployment dp_1', { unused: true }, 'but not both'],
  ])('"%s" with %j are refused', (line, flags, message) => {
    expect(() => questionIn(line, flags)).toThrow(message)
  })
})
