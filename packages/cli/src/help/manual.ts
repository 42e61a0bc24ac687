import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { posix } from 'node:path'
import { clusterStates, nodeStates } from '@restate-preflight/core/host'

/** The build copies the manual next to the bundle. Without a build, its source is used. */
const copy = new URL('./manual/', import.meta.url)
const root = existsSync(copy) ? copy : new URL('../../../../docs/', import.meta.url)

/** If two folders have the same name for a page, the first folder keeps it. */
const folders = ['reference', 'tutorial', 'how-to', 'explanation', 'examples', 'examples/recipes']

/** The paths of the pages and example files, by the names that `explain` accepts. */
export const listTopics = async (): Promise<ReadonlyMap<string, string>> => {
  const states = new Set<string>([...clusterStates, ...nodeStates])
  const topics = new Map<string, string>()
  for (const folder of folders) {
    for (const entry of await readdir(new URL(folder, root), { withFileTypes: true })) {
      if (!entry.isFile() || entry.name.endsWith('.png')) continue
      const name = entry.name === 'index.md' ? folder : entry.name.replace(/\.md$/, '')
      const isTaken = topics.has(name) || states.has(name)
      topics.set(isTaken ? `about-${name}` : name, `${folder}/${entry.name}`)
    }
  }
  return topics
}

/** A file of the manual, unchanged. */
export const readManualFile = (path: string): Promise<string> => readFile(new URL(path, root), 'utf8')

/** A page as Markdown, without its front matter and images. Each link to a topic names the command that prints it. */
export const manualPage = async (path: string): Promise<string> => {
  const names = new Map(Array.from(await listTopics(), ([name, file]) => [file, name]))
  const withCommand = (link: string, target: string): string => {
    const name = names.get(posix.join(posix.dirname(path), target))
    return name === undefined ? link : `${link} (\`explain ${name}\`)`
  }
  const text = (await readManualFile(path)).replace(/^---\r?\n.*?\n---/s, '').replaceAll(/^!\[.*/gm, '')
  // The tables of the reference have a link in most rows, and no room for the commands.
  const lines = path.startsWith('reference/') ? /^[^|\n].*/gm : /.+/g
  return text.replaceAll(lines, (line) => line.replaceAll(/\]\(([^)#]+)[^)]*\)/g, withCommand))
}

/** The section about grades, as a page of its own. */
export const gradePage = async (): Promise<string> => {
  const page = await manualPage('how-to/read-a-report.md')
  return page.slice(page.indexOf('# Grades'))
}
