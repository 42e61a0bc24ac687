import type { Interfaces } from '@oclif/core'
import { PreflightError } from '@restate-preflight/core'
import { holdNotices } from '../output/notices.ts'
import { dispatch } from './dispatch.ts'
import { gateOnOf, taken, useWaivers, withoutWaiverChecks, withUnit } from '../compat/earlier-settings.ts'
import { deprecated, removed } from '../compat/notice.ts'

/**
 * Runs a command line that may use commands, flags and variables of earlier versions.
 * @throws PreflightError RP1040 for a command that was removed.
 */
export const runCommandLine = async (
  argv: readonly string[],
  root: Interfaces.LoadOptions,
): Promise<void> => {
  // Only these commands know later whether the run is quiet.
  using _notices = holdNotices(argv[0] === 'check' || argv[0] === 'gate')
  translateEnvironment(process.env)
  const words = translateCommandLine(argv)
  const name = words.slice(0, 2).join(' ')
  if (name === 'baseline write' || name === 'baseline show' || name === 'waiver prune') {
    const { earlierCommands } = await import('./commands.ts')
    await earlierCommands[name].run(words.slice(2), root)
  } else await dispatch(words, root)
}

/** The current form of a command line. The words after `--` belong to another program, and stay as they are. */
export const translateCommandLine = (argv: readonly string[]): readonly string[] => {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length
  return [...translateFlags(translateCommand(argv.slice(0, end))), ...argv.slice(end)]
}

const installWithNpm =
  'Install the plugin with npm in the project, and name it under `plugins` in the configuration. `plugin list` shows the plugins.'
const signWithOthers = 'Sign and verify the JSON report with `cosign` or `gh attestation`.'

const removedCommands = new Map([
  ['plugins', installWithNpm],
  ['plugins install', installWithNpm],
  ['plugins uninstall', installWithNpm],
  ['plugin verify', 'Use `pluginTester` of restate-preflight/testkit in the tests of the plugin.'],
  ['report sign', signWithOthers],
  ['report verify', signWithOthers],
])

const renamedCommands = new Map([
  ['checks show', 'explain'],
  ['waiver expire', 'waiver remove'],
])

/** Commands that `commands.ts` still runs, because no current command line does the same. */
const keptCommands = new Map([
  ['baseline write', { advice: useWaivers, help: 'waiver add' }],
  ['baseline show', { advice: 'Use waivers, and show them with: waiver list', help: 'waiver list' }],
  ['waiver prune', { advice: 'Use: waiver remove --expired', help: 'waiver remove' }],
])

const translateCommand = (words: readonly string[]): readonly string[] => {
  const name = words.slice(0, 2).join(' ')
  const gone = [name, words[0] ?? ''].find((each) => removedCommands.has(each))
  if (gone !== undefined) throw removed(`The command "${gone}" was removed.`, removedCommands.get(gone) ?? '')
  const current = renamedCommands.get(name)
  if (current !== undefined) {
    deprecated(name, `Use: ${current}`)
    return [...current.split(' '), ...words.slice(2)]
  }
  const kept = keptCommands.get(name)
  if (kept === undefined) return words
  deprecated(name, kept.advice)
  return words.includes('--help') || words.includes('-h') ? [...kept.help.split(' '), '--help'] : words
}

interface EarlierFlag {
  /** The commands that had it. Default: all. */
  readonly commands?: RegExp
  /** The words that replace the flag. Calling `value` takes its value from the command line. */
  readonly translate: (flag: string, value: () => string) => readonly string[]
}

const withoutEffect = (flag: string, advice: string): readonly string[] => {
  deprecated(flag, `It has no effect. ${advice}`)
  return []
}

const isolate: EarlierFlag = { translate: (flag) => withoutEffect(flag, 'Remove it.') }
const time: EarlierFlag = { translate: (flag, value) => [flag, withUnit(flag, value())] }
const judging = /^(?:check|gate|config print) /u

const earlierFlags: ReadonlyMap<string, EarlierFlag> = new Map(
  Object.entries<EarlierFlag>({
    '--isolate': isolate,
    '--no-isolate': isolate,
    '--connect-timeout': time,
    '--rpc-timeout': time,
    // `wait` always required a unit.
    '--timeout': { ...time, commands: /^(?!wait )/u },
    '--budget': {
      commands: /^(?:check|capture) /u,
      translate: (flag, value) => withoutEffect(`${flag} ${value()}`, 'Use a profile to select checks.'),
    },
    '--detail': {
      commands: /^(?:check|gate|status|wait) /u,
      translate: (flag, value) => {
        const detail = value()
        if (detail !== 'developer') return withoutEffect(`${flag} ${detail}`, 'Use -v for more details.')
        deprecated(`${flag} ${detail}`, 'Use -v.')
        return ['-v']
      },
    },
    '--expires': {
      commands: /^waiver add /u,
      translate: (flag, value) => {
        deprecated(flag, 'Use --until or --for.')
        return ['--until', value()]
      },
    },
    '--baseline': {
      commands: judging,
      translate: (_, value) => {
        taken.flags.baseline = value()
        deprecated('baselines (--baseline, --gate-on)', useWaivers)
        return []
      },
    },
    '--gate-on': {
      commands: judging,
      translate: (flag, value) => {
        taken.flags.gateOn = gateOnOf(flag, value())
        deprecated('baselines (--baseline, --gate-on)', useWaivers)
        return []
      },
    },
    '--skip': {
      translate: (flag, value) => {
        const kept = withoutWaiverChecks(value().split(','))
        return kept.length === 0 ? [] : [flag, kept.join()]
      },
    },
  }),
)

const translateFlags = (words: readonly string[]): readonly string[] => {
  const line = `${words.join(' ')} `
  const left = [...words]
  const translated: string[] = []
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    const [flag = '', attached] = word.split(/=(.*)/su)
    const earlier = earlierFlags.get(flag)
    const value = (): string => attached ?? valueOf(flag, left)
    const applies = earlier !== undefined && earlier.commands?.test(line) !== false
    translated.push(...(applies ? earlier.translate(flag, value) : [word]))
  }
  return translated
}

/** Takes the next word as the value of a flag. */
const valueOf = (flag: string, left: string[]): string => {
  const value = left.shift()
  if (value === undefined || /^--?[a-z]/iu.test(value))
    throw new PreflightError('RP1007', `Flag ${flag} expects a value`)
  return value
}

/** Adds units to the variables of times, and takes note of those of baselines. */
export const translateEnvironment = (variables: Record<string, string | undefined>): void => {
  for (const [name, value] of Object.entries(variables)) {
    const setting = /^RESTATE_PREFLIGHT_(\w+)$/u.exec(name)?.[1]
    if (setting === undefined || value === undefined || value === '') continue
    if (/^(?:CONNECT_|RPC_)?TIMEOUT$/u.test(setting)) variables[name] = withUnit(name, value)
    if (setting === 'BASELINE') taken.env.baseline = value
    if (setting === 'GATE_ON') taken.env.gateOn = gateOnOf(name, value)
    if (setting === 'BASELINE' || setting === 'GATE_ON') deprecated(name, useWaivers)
  }
}
