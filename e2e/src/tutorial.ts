import { copyFile, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** Where the commands of a page run. */
export interface Workbench {
  readonly folder: string
  readonly env: Readonly<Record<string, string>>
}

/** A file of `docs`. */
export const pageFile = (name: string): string => join(root, 'docs', name)

/**
 * Does what a page says, from top to bottom: writes the files that it shows, types its commands, and returns the page with what was
 * really printed. What differs only in times is left as the page has it.
 *
 * A file is a block below a line that is its name in backticks and a colon. In a `console` block, lines that begin with `$ ` are
 * commands, and the lines below each are its output. `<!-- replay: NAME -->` above a block says which recorded cluster stands for
 * the one that the commands name with `-s`. To record one, run `check --save-snapshot` on a real cluster.
 */
export const followPage = async (file: string, bench: Workbench): Promise<string> => {
  const page = await readFile(file, 'utf8')
  const shell = { lastCode: 0 }
  const blocks = [...page.matchAll(/(?<before>[^\n]*)\n\n```(?<language>\w+)\n(?<body>.*?)^```$/gms)]
  const replies = new Map<string, string>()
  for (const { groups = {}, 0: whole } of blocks) {
    const { before = '', language = '', body = '' } = groups
    const name = /^`([\w.-]+)`:$/.exec(before)?.[1]
    if (name !== undefined) await writeFile(join(bench.folder, name), body)
    if (language !== 'console') continue
    const replay = /^<!-- replay: ([\w-]+) -->$/.exec(before)?.[1] ?? null
    const answer = await answered(body, bench, replay, shell)
    replies.set(
      whole,
      whole.replace(body, () => answer),
    )
  }
  return [...replies].reduce((text, [from, to]) => text.replace(from, () => to), page)
}

const answered = async (
  body: string,
  bench: Workbench,
  replay: string | null,
  shell: { lastCode: number },
): Promise<string> => {
  const parts = body.split(/^\$ /m).slice(1)
  const answers: string[] = []
  for (const part of parts) {
    const end = part.indexOf('\n')
    const [command, expected] = [part.slice(0, end), part.slice(end + 1)]
    const output = await outputOf(command, bench, replay, shell)
    answers.push(`$ ${command}\n${withoutTimes(output) === withoutTimes(expected) ? expected : output}`)
  }
  return answers.join('')
}

const outputOf = async (
  command: string,
  bench: Workbench,
  replay: string | null,
  shell: { lastCode: number },
): Promise<string> => {
  if (command === 'echo $?') return `${shell.lastCode}\n`
  if (replay !== null) {
    await copyFile(join(root, 'e2e/recorded/tutorial', `${replay}.json`), join(bench.folder, 'replayed.json'))
  }
  const typed = command.replace(/ -s http:\/\/\S+/, ' --from replayed.json')
  const { exitCode, all } = await execa('bash', ['-c', typed], {
    cwd: bench.folder,
    // Warnings of npm are about the settings of the user who runs the test.
    env: { ...bench.env, npm_config_loglevel: 'error', NO_COLOR: '1', FORCE_COLOR: undefined, CI: undefined },
    all: true,
    reject: false,
    timeout: 60_000,
    stdin: 'ignore',
  })
  shell.lastCode = exitCode ?? 70
  return all === '' ? '' : `${all.replaceAll(bench.folder, '~/acme')}\n`
}

const withoutTimes = (text: string): string =>
  text.replaceAll(/\d+(\.\d+)? ?ms\b/g, 'TIME').replaceAll(/duration_ms [\d.]+/g, 'TIME')
