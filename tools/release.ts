/** `npm run release [-- TAG]` builds the package file and the Helm chart into `release/`, and checks them. It publishes nothing. */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { execa } from 'execa'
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
  console.error('release: building the command …')
  const built = await execa('npm', ['run', '--silent', 'build'], {
    cwd: cli,
    reject: false,
    timeout: 600_000,
  })
  if (built.failed) {
    console.error(built.message)
    return 1
  }
  console.error('release: packing and checking the tarball …')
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
  return packChart(join(folder, 'charts'), tag !== undefined)
}

/** The chart has a folder of its own, because its file has the same name as the package file. Users who only install the command need no Helm. */
const packChart = (folder: string, isRequired: boolean): number => {
  if (spawnSync('helm', ['version'], { timeout: 60_000 }).error !== undefined) {
    console.error('The Helm chart was not packaged, because helm is not installed.')
    return isRequired ? 1 : 0
  }
  const chart = join(cli, '../../charts/restate-preflight')
  const helm = (...args: readonly string[]) =>
    execFileSync('helm', args, { encoding: 'utf8', timeout: 60_000 })
  helm('lint', '--strict', '--set=image.repository=registry.example/restate-preflight', chart)
  helm('package', '--destination', folder, chart)
  console.log(`Built ${relative('.', join(folder, ...readdirSync(folder)))}.`)
  return 0
}

process.exitCode = await main(process.argv[2])
