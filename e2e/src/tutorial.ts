import { mkdir, readFile } from 'node:fs/promises'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { restateBinary, serverBinary, serverVersions } from '@restate-preflight/local-cluster'
import { unshare } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { apartFromPace, isRecording } from './preflight.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const codeBlock = /^```(\w+)\n(.*?)^```$/gms

/** A file of `docs`. */
export const pageFile = (name: string): string => join(root, 'docs', name)

/** The command with which the pages start Restate. */
export const startServer = 'npx --yes @restatedev/restate-server'

/**
 * Does what a page says, from top to bottom, in one shell and in a network of its own, where the default ports are free. Returns the page with
 * what was really printed.
 *
 * A block that begins with a file name in a comment is saved. An `sh` block must succeed. A `console` block has a command after `$ `, and its output.
 */
export const followPage = async (
  page: string,
  folder: string,
  before: readonly string[] = [],
  after: readonly string[] = [],
): Promise<string> => {
  const blocks = [...page.matchAll(codeBlock)]
  const steps = blocks.map(([, language = '', body = ''], index) =>
    stepOf(language, body, `printed/${index}`),
  )
  const script = [`trap 'kill -9 $(jobs -p); wait' EXIT`, ...before.map(withStandIn), ...steps, ...after]
  await mkdir(join(folder, 'printed'))
  await execa('env', [...unshare, 'bash', '-ec', script.join('\n')], {
    cwd: folder,
    extendEnv: false,
    env: {
      PATH: [join(folder, 'global/bin'), dirname(restateBinary()), process.env['PATH'], '/usr/sbin'].join(
        delimiter,
      ),
      HOME: folder,
      COLUMNS: '100',
      RESTATE_NODE_NAME: 'laptop',
      RESTATE_PREFLIGHT_SKIP: isRecording ? undefined : apartFromPace.at(-1),
      npm_config_prefix: join(folder, 'global'),
      npm_config_offline: 'true',
    },
    timeout: 300_000,
    stdin: 'ignore',
  })
  const answered = await Promise.all(
    blocks.map(async ([whole, language, body = ''], index) => {
      if (language !== 'console') return whole
      const output = await readFile(join(folder, `printed/${index}`), 'utf8')
      return `\`\`\`console\n$ ${commandOf(body)}\n${output}\`\`\``
    }),
  )
  return page.replaceAll(codeBlock, () => answered.shift() ?? '')
}

const stepOf = (language: string, body: string, outputFile: string): string => {
  if (language === 'sh') return withStandIn(body.trim())
  if (language === 'console') return `{ ${commandOf(body)}; } > ${outputFile} 2>&1 || true`
  const name = /^(?:#|\/\/) ([\w.-]+)\n/.exec(body)?.[1]
  return name === undefined ? '' : `cat > ${name} <<'END'\n${body}END`
}

const commandOf = (body: string): string => body.slice('$ '.length, body.indexOf('\n'))

/** Replaces the commands that need a registry or another terminal. */
const withStandIn = (command: string): string => {
  if (command === startServer) return `'${serverBinary(serverVersions[0])}' > server.log 2>&1 &`
  if (command.startsWith('npm install @restatedev/'))
    return `ln -s '${join(root, 'node_modules/@restatedev')}' node_modules/`
  if (command === 'node payments.mjs')
    return `${command} > service.log 2>&1 &\nuntil : < /dev/tcp/127.0.0.1/9082; do sleep 0.2; done 2> /dev/null`
  // `set -e` ignores a failure before `&&`.
  return `${command}\ntest $? = 0`
}
