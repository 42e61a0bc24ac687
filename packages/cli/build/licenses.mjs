/** Collects the licenses of the libraries in a bundle. Most of them require that their text accompanies each copy. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const packageFolder = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/
const licenseFile = /^(?:licen[cs]e|copying|notice)(?:[.-]|$)/i

/** One section for each library that has code in the output of these esbuild runs. */
export function thirdPartyLicenses(metafiles) {
  const folders = metafiles
    .flatMap(({ outputs }) => Object.values(outputs))
    .flatMap(({ inputs }) => Object.keys(inputs))
    .flatMap((path) => packageFolder.exec(path) ?? [])
  const sections = new Set([...new Set(folders)].map(sectionOf))
  return ['restate-preflight contains these libraries.\n', ...[...sections].sort()].join(
    `\n${'-'.repeat(80)}\n\n`,
  )
}

function sectionOf(folder) {
  const { name, version, license, author } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const texts = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && licenseFile.test(entry.name))
    .map((entry) => readFileSync(join(folder, entry.name), 'utf8').trim())
  if (license === undefined && texts.length === 0)
    throw new Error(`${name} ${version} has no license, so it cannot be bundled.`)
  const by = author?.name ?? author
  const header = [`${name} ${version}`, license && `License: ${license}`, by && `Author: ${by}`]
  return `${[header.filter(Boolean).join('\n'), ...texts].join('\n\n')}\n`
}
