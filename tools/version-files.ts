import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const anyVersion = String.raw`\d+\.\d+\.\d+(?:-[a-z]+\.\d+)?`
const ourName = String.raw`(?:@restate-preflight/[\w-]+|restate-preflight)`

/** Files, and the text that comes before our version in them. */
const places: readonly (readonly [files: string, before: string])[] = [
  [
    '{package-lock.json,{packages/*,plugins/*,e2e,docs,docs/examples/*}/package.json}',
    String.raw`"name": "${ourName}",\s+"version": "|"${ourName}": "(?:>=|\^)?`,
  ],
  ['plugins/*/src/plugin.ts', `name: '${ourName}', version: '`],
  ['charts/*/Chart.yaml', '^(?:version|appVersion): '],
  [
    '{README.md,Dockerfile,docs/{how-to,tutorial,reference}/*.md,docs/examples/recipes/*.*}',
    'restate-preflight[-:]',
  ],
]

/** The files that name the version, with the one of the root package. `generated` has newer contents than the disk. */
export const filesWithVersion = (
  root: string,
  generated: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> => {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    readonly version: string
  }
  return new Map(
    places.flatMap(([files, before]) =>
      globSync(files, { cwd: root }).map((file) => {
        const path = join(root, file)
        const text = generated.get(path) ?? readFileSync(path, 'utf8')
        return [
          path,
          text.replace(new RegExp(`(${before})${anyVersion}`, 'gm'), (_, start: string) => start + version),
        ] as const
      }),
    ),
  )
}
