import { CLIError } from '@oclif/core/errors'
import { parse } from '@oclif/core/parser'
import { PreflightError } from '@restate-preflight/core'
import { errorCatalogue } from '@restate-preflight/core/host'
import { describe, expect, it } from 'vitest'
import { commands } from '../src/commands.ts'
import { formatCommandError as describeWith } from '../src/running/errors.ts'
import { explainUnknownCommand } from '../src/help/unknown-command.ts'
import { explainedPage, explainedWords } from '../src/help/explained-pages.ts'
import { manualPage } from '../src/help/manual.ts'

const plain = { isTerminal: false, width: 100, color: false }
const ids = Object.keys(commands)
const describeError = (error: unknown, argv: readonly string[], stream: typeof plain): string =>
  describeWith(error, argv, stream, ids)
const notFound = (id: string): CLIError => explainUnknownCommand(id, ids)

describe('an error on stderr', () => {
  it('does not let a name control the terminal or the pipeline', () => {
    const error = new PreflightError('RP1010', 'The nodes are n\n::error::X\u001b[31mRED ##[error].')
    expect(describeError(error, ['can-i'], plain)).toContain('\n  : :error::X [31mRED # #[error].\n')
  })

  it('has no remains of the colors of oclif', () => {
    const error = new CLIError(
      'The following error occurred:\n  \u001b[2mMissing required flag reason\u001b[22m',
    )
    expect(describeError(error, ['waiver', 'add'], plain)).toContain('\n  Missing required flag --reason\n')
  })

  it('breaks between words in a terminal, and keeps its command in one line', () => {
    const error = new PreflightError('RP1007', 'The value of this flag is not a duration.')
    expect(describeError(error, ['check'], { ...plain, isTerminal: true, width: 30 })).toContain(
      '  The value of this flag is\n  not a duration.\n  → Show the help:\n    restate-preflight check --help\n',
    )
  })

  it('ends with a reference to its page', () => {
    const error = new PreflightError('RP1101', 'Nothing answers to "./x.ts".', { target: './x.ts' })
    expect(describeError(error, ['check'], plain)).toBe(
      [
        '✗ RP1101 plugin not found',
        '  Nothing answers to "./x.ts".',
        '  → Install the package in the folder of the configuration, or correct the path.',
        '  more: restate-preflight explain RP1101',
        '',
      ].join('\n'),
    )
  })
})

describe('the steps on stderr', () => {
  it('have their command on the same line', () => {
    expect(describeError(new PreflightError('RP1007', 'No.'), ['check'], plain)).toContain(
      '\n  → Show the help: `restate-preflight check --help`\n',
    )
  })
})

describe('a command that solves an error', () => {
  const stepsFor = (code: 'RP1004' | 'RP1010', argv: readonly string[]) =>
    describeError(new PreflightError(code, 'No.'), argv, plain).match(/(?<=`)restate-preflight [^`]+/g)

  it.each([
    [['check', '--config', 'a b.yaml'], "restate-preflight config validate --config 'a b.yaml'"],
    [['check', '-s', 'n1', '--config=a.yaml'], 'restate-preflight config validate --config a.yaml'],
    [['gate', '--config', 'a.yaml', '--', './deploy.sh', '--config', 'b'], /--config a\.yaml$/],
    [['check', '--config'], 'restate-preflight config validate'],
    [['check', '-s'], 'restate-preflight config validate'],
  ])('uses the same configuration after %j', (argv, command) => {
    expect(stepsFor('RP1004', argv)).toEqual([expect.stringMatching(command)])
  })

  it('shows the help without further flags', () => {
    expect(describeError(new PreflightError('RP1007', 'No.'), ['check', '-s', 'n1'], plain)).toContain(
      '`restate-preflight check --help`',
    )
  })

  it('uses the same cluster', () => {
    expect(stepsFor('RP1010', ['can-i', 'stop', 'n7', '-s', 'n1', '-s', 'n2', '-S'])).toEqual([
      'restate-preflight status -s n1,n2 -S',
    ])
  })
})

describe('invalid usage', () => {
  it.each([
    [
      'a missing flag',
      ['wait'],
      new CLIError('The following error occurred:\n  Missing required flag for\nSee more help with --help'),
      ['Missing required flag --for', '→ Show the help: `restate-preflight wait --help`'],
    ],
    [
      'a missing argument',
      ['diff', 'a.json'],
      new CLIError(
        'Missing 1 required arg:\nafter  a file\n\nNote: --address, --output allow multiple values. Because of this …',
      ),
      ['Missing 1 required arg:', 'after  a file', '→ Show the help: `restate-preflight diff --help`'],
    ],
    [
      'an argument of a command that has none',
      ['config', 'validate', 'a.yaml'],
      notFound('config:validate:a.yaml'),
      ['Unexpected argument: a.yaml', '→ Show the help: `restate-preflight config validate --help`'],
    ],
    [
      'a misspelled command',
      ['checks', 'lst'],
      notFound('checks:lst'),
      [
        'Unknown command "checks lst". Did you mean "checks list"?',
        '→ Show the help: `restate-preflight help`',
      ],
    ],
    [
      'a misspelled command below another one',
      ['history', 'shw', '4f1c'],
      notFound('history:shw:4f1c'),
      [
        'Unknown command "history shw". Did you mean "history show"?',
        '→ Show the help: `restate-preflight history --help`',
      ],
    ],
    [
      'the beginning of a command',
      ['plan', 'rolling'],
      notFound('plan:rolling'),
      [
        'Unknown command "plan rolling". Did you mean "plan rolling-restart"?',
        '→ Show the help: `restate-preflight help`',
      ],
    ],
    [
      'a part of a command',
      ['plan', 'restart'],
      notFound('plan:restart'),
      [
        'Unknown command "plan restart". Did you mean "plan rolling-restart"?',
        '→ Show the help: `restate-preflight help`',
      ],
    ],
    [
      'the command for the task audit',
      ['audit'],
      notFound('audit'),
      ['Unknown command "audit". Did you mean "check audit"?', '→ Show the help: `restate-preflight help`'],
    ],
    [
      'the command for the task rollback',
      ['rollback'],
      notFound('rollback'),
      [
        'Unknown command "rollback". Did you mean "verify -o sh=rollback.sh"?',
        '→ Show the help: `restate-preflight help`',
      ],
    ],
  ])('names %s', (_, argv, error, lines) => {
    const text = describeError(error, argv, plain)
    expect(text.split('\n').map((line) => line.trim())).toEqual([
      '✗ RP1007 invalid usage',
      ...lines,
      'more: restate-preflight explain RP1007',
      '',
    ])
  })
})

describe('an unknown flag', () => {
  it.each([
    [['--adress', 'x'], 'Unknown flag --adress. Did you mean --address?'],
    [['--json'], 'Unknown flag --json. Choose a format with -o, for example: -o json'],
    [['--format=junit'], 'Unknown flag --format. Choose a format with -o, for example: -o json'],
    [['--zzz', '--fail-no=high'], 'Unknown flag --zzz.\n  Unknown flag --fail-no. Did you mean --fail-on?'],
  ])('%j suggests a similar one', async (argv, message) => {
    const error = await parse(argv, { flags: commands.check.flags }).catch((thrown: unknown) => thrown)
    expect(describeError(error, ['check', ...argv], plain)).toContain(`\n  ${message}\n`)
  })
})

describe('a URL in the wrong place', () => {
  const noCheck = (target: string) =>
    new PreflightError('RP1002', `No check matches "${target}".`, { target })
  const unknownWord = (target: string) => new PreflightError('RP1007', 'Unknown word.', { target })

  it.each([
    ['check http://a:9070', noCheck('http://a:9070'), ['check --admin-url http://a:9070']],
    ['check a:5122', noCheck('a:5122'), ['check --address a:5122']],
    [
      'check http://a',
      noCheck('http://a'),
      ['check --admin-url http://a', 'check --address http://a', 'can-i register http://a'],
    ],
    ['http://a:9080', notFound('http://a:9080'), ['can-i register http://a:9080']],
    ['status a:9070', notFound('status:a:9070'), ['status --admin-url a:9070']],
    ['can-i remove http://a:9080', unknownWord('http://a:9080'), ['can-i remove deployment http://a:9080']],
    [
      'can-i remove http://a --admin-url http://b',
      new PreflightError('RP1047', 'No nodes.'),
      ['can-i remove deployment http://a --admin-url http://b'],
    ],
    [
      'check pre-deploy a:9070 --fail-on low --config=c.yaml',
      noCheck('a:9070'),
      ['check pre-deploy --admin-url a:9070 --fail-on low --config=c.yaml'],
    ],
    ['wait a:5122', notFound('wait:a:5122'), ['wait --address a:5122 --for serving']],
    [
      'wait --for=provisioned a:5122',
      new CLIError('Unexpected argument: a:5122'),
      ['wait --for=provisioned --address a:5122'],
    ],
    ['gate a:9070', noCheck('a:9070'), ['gate --admin-url a:9070 -- COMMAND']],
    [
      'gate a:9070 --tls-ca ca.pem -- ./deploy',
      noCheck('a:9070'),
      ['gate --admin-url a:9070 --tls-ca ca.pem -- COMMAND'],
    ],
    ['serve --listen a:9070 x', new CLIError('Unexpected argument: x'), ['serve --help']],
    ['can-i remove a:5122', unknownWord('a:5122'), ['can-i remove --help']],
    ['can-i stop http://a', unknownWord('http://a'), ['can-i stop --help']],
    ['can-i http://a', unknownWord('http://a'), ['can-i register http://a']],
    ['status x -s a:5122', notFound('status:x'), ['status --help']],
  ])('in %s gets its commands', (line, error, expected) => {
    expect(describeError(error, line.split(' '), plain).match(/(?<=`restate-preflight )[^`]+/g)).toEqual(
      expected,
    )
  })

  it('is shown without its password', () => {
    const url = 'http://me:secret@a:9070'
    expect(describeError(noCheck(url), ['check', url], plain)).not.toContain('secret')
  })

  it.each([
    '-- ./deploy secret',
    '--on-fail secret',
    '--on-fail=secret',
    '--history postgres://me:secret@db',
    '--history=postgres://me:secret@db',
  ])('does not repeat the secret in %s', (rest) => {
    const shown = describeError(noCheck('a:9070'), ['gate', 'a:9070', ...rest.split(' ')], plain)
    expect(shown).toContain('gate --admin-url a:9070')
    expect(shown).not.toContain('secret')
  })
})

describe('explain', () => {
  it.each(explainedWords)('has a page for %s', async (word) => {
    expect(await explainedPage(word)).toContain(`# ${word}`)
  })

  it('names the command for a link to another topic', async () => {
    expect(await manualPage('reference/configuration.md')).toContain(' (`explain limits`)')
  })

  it('starts the page of each code with its title and meaning', async () => {
    for (const [code, { title, meaning }] of Object.entries(errorCatalogue))
      expect(await explainedPage(code)).toContain(`# ${code} ${title}\n\n${meaning}\n`)
  })
})
