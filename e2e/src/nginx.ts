import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type Program, program, type RunningProgram, startProgram } from './program.ts'

export const nginx: Program = program('nginx', 'nginx')

/** Starts nginx with these directives in its block `http`. */
export const startNginx = (directives: string): Promise<RunningProgram> =>
  startProgram(nginx, async (folder) => {
    const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
      (name) => `${name}_temp_path ${name};`,
    )
    await writeFile(
      join(folder, 'nginx.conf'),
      `daemon off; master_process off; pid nginx.pid; events {}
      http { access_log off; ${paths.join(' ')} ${directives} }`,
    )
    return ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr']
  })
