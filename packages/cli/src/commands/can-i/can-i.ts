import * as Args from '@oclif/core/args'
import { nearestWord } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { withoutCredentials } from '@restate-preflight/core/host'
import { PreflightCommand } from '../../running/base-command.ts'
import { noteOnExitCodes } from './question-flags.ts'

/** oclif runs this if no question follows. For a mere topic, it would show the help and exit with 0, which means yes. */
export default class CanI extends PreflightCommand {
  static override summary = 'Check whether a deployment, node or setting can change safely.'
  static override description = `Each question has its own flags and help. ${noteOnExitCodes}`
  static override examples = [
    '<%= config.bin %> can-i register http://cart-v8:9080 --admin-url http://localhost:9070',
    '<%= config.bin %> can-i remove deployment dp_14Ls --wait 1h',
    '<%= config.bin %> can-i stop n2',
    '<%= config.bin %> can-i configure restate.toml --server ./restate-server',
  ]
  static override args = {
    question: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'register, remove deployment, stop, restart, remove, upgrade or configure',
    }),
  }

  override run(): Promise<never> {
    const questions = this.config.commandIDs.flatMap((id) => /^can-i:(\w+)$/.exec(id)?.[1] ?? [])
    const choice = `Use one of: ${questions.join(', ')}.`
    const [word] = this.argv
    if (word === undefined || word.startsWith('-'))
      throw new PreflightError('RP1007', `Name the question directly after can-i, before any flag. ${choice}`)
    const nearest = nearestWord(word, questions)
    const hint = nearest === null ? choice : `Did you mean "${nearest}"?`
    throw new PreflightError('RP1007', `Unknown question for can-i: "${withoutCredentials(word)}". ${hint}`, {
      target: word,
    })
  }
}
