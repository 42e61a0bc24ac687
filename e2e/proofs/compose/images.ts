import { globSync, realpathSync } from 'node:fs'
import { cp, mkdir, mkdtemp, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { defaultVersion } from '@restate-preflight/local-cluster'
import { preflightImage, restateImage } from '@restate-preflight/local-cluster/kubernetes'
import { execa } from 'execa'

type Image = ReturnType<typeof preflightImage>

/** The names of images that were made from the files of this machine. They are removed when this is disposed. */
export interface Images extends AsyncDisposable {
  readonly postgres: string
  readonly worker: string
  readonly restate: string
}

/** Makes the images below the folder `scratch`, so that no registry is needed. */
export const makeImages = async (scratch: string): Promise<Images> => {
  const cli = fileURLToPath(new URL('../../../packages/cli', import.meta.url))
  const postgres = await imported('postgres', await postgresImage(scratch), scratch)
  const worker = await imported('worker', preflightImage(cli), scratch)
  const restate = await imported('restate', restateImage(defaultVersion), scratch)
  return {
    postgres,
    worker,
    restate,
    [Symbol.asyncDispose]: async () => void (await execa`docker rmi ${postgres} ${worker} ${restate}`),
  }
}

/** Follows the variables of the official image: the user gets a password, and a database with the same name. */
const entrypoint = `set -e
export PGDATA=/var/lib/postgresql/data
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  echo "$POSTGRES_PASSWORD" > /var/lib/postgresql/password
  initdb --username "$POSTGRES_USER" --pwfile /var/lib/postgresql/password --encoding UTF8
  echo 'host all all all scram-sha-256' >> "$PGDATA/pg_hba.conf"
  echo "create database $POSTGRES_USER" | postgres --single postgres
fi
exec postgres --listen_addresses='*' --unix_socket_directories=
`

/** The PostgreSQL of Debian. */
const postgresImage = async (scratch: string): Promise<Image> => {
  const home = globSync('/usr/lib/postgresql/*').toSorted().at(-1)
  if (home === undefined) throw new Error('PostgreSQL is not installed; tools/programs.sh installs it')
  const programs = ['initdb', 'postgres', 'pg_isready'].map((name) => join(home, 'bin', name))
  const libraries = (await execa`ldd /bin/sh ${programs}`).stdout.match(/\/\S+(?= \()/g) ?? []
  const unchanged = ['/bin/sh', '/etc/passwd', '/usr/share/postgresql', ...programs, ...libraries]
  const modules = ['plpgsql', 'dict_snowball'].map((name) => join(home, 'lib', `${name}.so`))
  await writeFile(join(scratch, 'entrypoint'), entrypoint)
  await mkdir(join(scratch, 'state/data'), { recursive: true })
  return {
    name: 'postgres',
    entrypoint: ['/bin/sh', '/entrypoint'],
    user: '65534',
    files: {
      ...Object.fromEntries([...unchanged, ...modules].map((path) => [path, path])),
      '/entrypoint': join(scratch, 'entrypoint'),
      '/var/lib/postgresql': join(scratch, 'state'),
    },
  }
}

const imported = async (name: string, { entrypoint, user = '0', files }: Image, scratch: string) => {
  const root = await mkdtemp(join(scratch, 'root-'))
  const certificates = '/etc/ssl/certs/ca-certificates.crt'
  for (const [path, source] of Object.entries({ ...files, [certificates]: certificates }))
    await cp(realpathSync(source), join(root, path), { recursive: true, dereference: true })
  const image = `restate-preflight/compose-proof-${name}:${process.pid}`
  const path = [
    '/bin',
    ...Object.keys(files)
      .filter((file) => file.endsWith('/initdb'))
      .map(dirname),
  ].join(':')
  const changes = [`ENTRYPOINT ${JSON.stringify(entrypoint)}`, `USER ${user}`, `ENV PATH=${path}`]
  await execa('tar', ['-c', `--owner=${user}`, '-C', root, '.'], { buffer: false }).pipe('docker', [
    'import',
    ...changes.flatMap((change) => ['--change', change]),
    '-',
    image,
  ])
  return image
}
