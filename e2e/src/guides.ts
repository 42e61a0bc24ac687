import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { repository } from './action-runner.ts'

/** The first code block of a guide that contains this text. A block in a list keeps its indentation. */
export const blockOf = async (guide: string, text: string): Promise<string> => {
  const page = await readFile(join(repository, 'docs/how-to', `${guide}.md`), 'utf8')
  const block = [...page.matchAll(/^( *)```\w+\n(.*?)^\1```/gms)].find(([, , code]) =>
    code?.includes(text),
  )?.[2]
  if (block === undefined) throw new Error(`${guide}.md has no code block with "${text}"`)
  return block
}

/** The code of all blocks of the README in this language. */
export const readmeBlocks = async (language: string): Promise<string> => {
  const readme = await readFile(join(repository, 'README.md'), 'utf8')
  const blocks = readme.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'gms'))
  return Array.from(blocks, ([, code]) => code).join('')
}

/** Replaces each node address 10.0.0.N of a guide with this address. */
export const withAddress = (text: string, address: string): string =>
  text.replaceAll(/http:\/\/10\.0\.0\.\d:5122/g, address)
