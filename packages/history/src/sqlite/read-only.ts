import { accessSync, constants, existsSync, realpathSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { pathToFileURL } from 'node:url'

/** How to open a file. */
export interface Opening {
  readonly uri: string
  /** With `exclusive`, SQLite needs no file for shared memory. */
  readonly locking: 'normal' | 'exclusive'
}

/**
 * Two ways to read a database without changing it, or leaving files next to it. `shared` is safe while other processes write. It needs a
 * file for shared memory, so `alone` is for a disk that is full or read-only.
 */
export const waysToRead = (file: string): { readonly shared: Opening; readonly alone: Opening } => {
  const path = realpathSync(file)
  const way = (query: string, locking: Opening['locking'] = 'normal'): Opening => ({
    uri: `${pathToFileURL(path).href}?${query}`,
    locking,
  })
  // The latest runs are in the write-ahead log. A connection that may write would move them into the file.
  if (existsSync(`${path}-wal`))
    return { shared: way('mode=ro'), alone: way('mode=ro&vfs=unix-none', 'exclusive') }
  const alone = way('immutable=1')
  // Only a connection that may write removes the log that it has created.
  return { shared: isWritable(path) && isWritable(dirname(path)) ? way('mode=rw') : alone, alone }
}

/** A copy that only this connection sees. SQLite keeps it among its temporary files, and deletes it even after a crash. */
export const privateCopy = ({ uri, locking }: Opening): DatabaseSync => {
  const copy = new DatabaseSync('', { enableForeignKeyConstraints: false })
  try {
    copy.exec(`pragma locking_mode = ${locking}`)
    copy.prepare('attach ? as original').run(uri)
    copy.exec('begin')
    const objects = copy
      .prepare("select type, name, sql from original.sqlite_schema where name not glob 'sqlite_*'")
      .all() as { type: string; name: string; sql: string }[]
    for (const { type, name, sql } of objects) {
      copy.exec(sql)
      const table = `"${name.replaceAll('"', '""')}"`
      if (type === 'table') copy.exec(`insert into main.${table} select * from original.${table}`)
    }
    const version = Number(copy.prepare('pragma original.user_version').get()?.['user_version'])
    copy.exec(`pragma user_version = ${version}; commit; detach original`)
    return copy
  } catch (error) {
    copy.close()
    throw error
  }
}

const isWritable = (path: string): boolean => {
  try {
    accessSync(path, constants.W_OK)
    return true
  } catch {
    return false
  }
}
