import { spawn, spawnSync } from 'node:child_process'
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** A new node needs about 150 MB. */
const size = '320m'

/** A small file system in memory. */
export interface Disk extends Disposable {
  readonly path: string
  fill(): void
  free(): void
}

/** Requires permission to mount; otherwise returns the reason. */
export const mountDisk = (): Disk | { readonly unavailable: string } => {
  const path = mkdtempSync(join(tmpdir(), 'preflight-disk-'))
  const mounted = spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${size}`, 'tmpfs', path], {
    encoding: 'utf8',
  })
  if (mounted.status !== 0) {
    rmSync(path, { recursive: true })
    // Without the path, all tests that are skipped for this share one line.
    const [reason = ''] = (mounted.error?.message ?? mounted.stderr).split('\n')
    return { unavailable: reason.replace(`${path}: `, '') }
  }
  const filler = join(path, 'filler')
  // Unmounts when the pipe from this process closes, even if the process is killed. `--lazy` because a server may still be exiting.
  const guardian = spawn('sh', ['-c', 'cat; umount --lazy "$1"; rmdir "$1"', 'sh', path], {
    detached: true,
    cwd: '/',
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  guardian.unref()
  return {
    path,
    fill: () => fill(filler),
    free: () => rmSync(filler, { force: true }),
    [Symbol.dispose]: () => guardian.stdin.end(),
  }
}

/** Writes until the disk is full. */
const fill = (file: string): void => {
  const zeros = Buffer.alloc(2 ** 20)
  const target = openSync(file, 'w')
  try {
    for (;;) writeSync(target, zeros)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error
  } finally {
    closeSync(target)
  }
}
