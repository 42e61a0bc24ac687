/** `npm run release [-- TAG]` builds the package file that would be published into `release/`, and checks it. It publishes nothing. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { cli, pack, problemsOf } from './package-file.ts'

const main = async (tag: string | undefined): Promise<number> => {
  const { version } = JSON.parse(readFileSync(join(cli, 'package.json'), 'utf8')) as {
    readonly version: string
  }
  if (tag !== undefined && tag !== `v${version}`) {
    console.error(
      `The tag ${tag} does not match the version of the package. Use v${version}, or change the version.`,
    )
    return 2
  }
  execFileSync('npm', ['run', '--silent', 'build'], { cwd: cli, stdio: 'inherit', timeout: 600_000 })
  const folder = join(cli, '../../release')
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder)
  const tarball = await pack(folder)
  const problems = await problemsOf(tarball)
  if (problems !== '') {
    console.error(problems)
    return 1
  }
  console.log(`Built ${relative('.', tarball)} (${(statSync(tarball).size / 1e6).toFixed(1)} MB).`)
  return 0
}

process.exitCode = await main(process.argv[2])
