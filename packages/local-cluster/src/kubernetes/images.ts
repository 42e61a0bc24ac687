import { createHash } from 'node:crypto'
import { createReadStream, realpathSync } from 'node:fs'
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { rootCertificates } from 'node:tls'
import { execa, execaSync } from 'execa'
import { restatectlBinary, serverBinary } from '../binaries.ts'
import { findLibraries } from '../libraries.ts'
import type { ServerVersion } from '../versions.ts'
import { ctrOf, pauseImage, type WorkerMachine } from './worker.ts'

/** An image with one layer, made from files of this machine, because no registry is available. */
export interface Image {
  readonly name: string
  readonly entrypoint: readonly string[]
  readonly user?: string
  /** The files and folders of this machine, by their path in the image. */
  readonly files: Readonly<Record<string, string>>
}

/** Keeps the namespaces of a pod alive. */
export const pause = (): Image => ({
  name: pauseImage,
  entrypoint: ['/bin/busybox', 'sleep', '2147483647'],
  files: withLibraries('/bin/busybox', findBusybox()),
})

const findBusybox = (): string => execaSync('sh', ['-c', 'command -v busybox']).stdout

/** The server and restatectl, and the programs of the official image that printed repairs use. */
export const restateImage = (version: ServerVersion): Image => ({
  name: `local.test/restate:${version}`,
  entrypoint: ['/bin/restate-server'],
  files: {
    '/bin/restate-server': serverBinary(version),
    '/bin/restatectl': restatectlBinary(),
    ...withLibraries('/bin/sh', findBusybox()),
    '/bin/seq': findBusybox(),
  },
})

/** The command that was built in the folder `cli`, with the layout and the user of our Dockerfile, and the Node.js of this process. */
export const preflightImage = (cli: string): Image => {
  const parts = ['package.json', 'oclif.manifest.json', 'bin', 'dist']
  return {
    name: 'local.test/restate-preflight:test',
    entrypoint: ['/bin/node', '/restate-preflight/bin/restate-preflight.js'],
    user: '65534',
    files: {
      ...withLibraries('/bin/node', process.execPath),
      ...Object.fromEntries(parts.map((part) => [`/restate-preflight/${part}`, join(cli, part)])),
    },
  }
}

const withLibraries = (path: string, program: string): Image['files'] => ({
  [path]: program,
  ...Object.fromEntries(findLibraries(program).map((library) => [library, library])),
})

/** Builds an image in the format of `docker save`, and gives it to the containerd of a machine unless that has its name. */
export const importImage = async (image: Image, worker: WorkerMachine): Promise<void> => {
  const { stdout: names } = await execa({ timeout: 60_000 })`${ctrOf(worker)} images list --quiet`
  if (names.split('\n').includes(image.name)) return
  const cwd = await mkdtemp(join(worker.folder, 'image-'))
  const run = execa({ cwd, timeout: 300_000 })
  await writeRoot(join(cwd, 'root'), image.files)
  await run`tar -cf layer.tar -C root .`
  const hash = createHash('sha256')
  await pipeline(createReadStream(join(cwd, 'layer.tar')), hash)
  const config = {
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    os: 'linux',
    config: { Entrypoint: image.entrypoint, User: image.user, WorkingDir: '/', Env: ['PATH=/bin'] },
    rootfs: { type: 'layers', diff_ids: [`sha256:${hash.digest('hex')}`] },
  }
  const manifest = [{ Config: 'config.json', RepoTags: [image.name], Layers: ['layer.tar'] }]
  await writeFile(join(cwd, 'config.json'), JSON.stringify(config))
  await writeFile(join(cwd, 'manifest.json'), JSON.stringify(manifest))
  await run`tar -cf image.tar manifest.json config.json layer.tar`
  await run`${ctrOf(worker)} images import image.tar`
  await rm(cwd, { recursive: true })
}

/** The server of Restate panics without CA certificates, so every image has them. */
const writeRoot = async (root: string, files: Image['files']): Promise<void> => {
  const certificates = join(root, 'etc/ssl/certs/ca-certificates.crt')
  await mkdir(dirname(certificates), { recursive: true })
  await writeFile(certificates, rootCertificates.join('\n'))
  for (const [path, source] of Object.entries(files))
    await cp(realpathSync(source), join(root, path), { recursive: true })
}
