// @module-tag quick
import { readdirSync, readFileSync } from 'node:fs'
import { execa } from 'execa'
import ts from 'typescript'
import { describe, expect, inject, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { release } from './release.ts'

type Lists = Readonly<Record<string, readonly string[]>>

interface Surface {
  readonly commands: Lists
  /** By the release that added them. */
  readonly checks: Lists
  readonly exports: Lists
  readonly types: Lists
  readonly schemas: readonly string[]
  readonly routes: readonly string[]
}

/** What oclif knows about the commands. */
interface Manifest {
  readonly commands: Readonly<
    Record<string, { readonly flags: Readonly<Record<string, { char?: string; aliases?: string[] }>> }>
  >
}

/** What is in the earlier lists, but not in today's. */
const lost = (earlier: Lists, today: (key: string) => readonly string[] | undefined): readonly string[] =>
  Object.entries(earlier).flatMap(([key, names]) => {
    const kept = today(key)
    return kept === undefined ? [key] : names.filter((n) => !kept.includes(n)).map((n) => `${key} ${n}`)
  })

describe('the installed package keeps what earlier releases offered:', () => {
  const files = release('c7e92b09')
  const surface = JSON.parse(readFileSync(fixture('releases/surface.json'), 'utf8')) as Surface
  const installed = (path: string) => fixture(`node_modules/restate-preflight/${path}`)
  const specifier = (entry: string) => `restate-preflight${entry.slice(1)}`

  it('commands and flags', () => {
    const { commands } = JSON.parse(readFileSync(installed('oclif.manifest.json'), 'utf8')) as Manifest
    const flagsOf = (name: string) => {
      const flags = commands[name.replace(' ', ':')]?.flags
      return (
        flags &&
        Object.entries(flags).flatMap(([flag, { char, aliases = [] }]) => [
          ...[flag, ...aliases].map((long) => `--${long}`),
          `-${char}`,
        ])
      )
    }
    // The flags of `can-i` belong to its questions.
    const flagsBelow = (name: string) =>
      Object.keys(commands)
        .filter((id) => id.startsWith(`${name}:`))
        .flatMap((id) => flagsOf(id) ?? [])
    expect(lost(surface.commands, (name) => (name === 'can-i' ? flagsBelow(name) : flagsOf(name)))).toEqual(
      [],
    )
  })

  it('check IDs', async () => {
    const config = files.write('services.yaml', "plugins: ['@restate-preflight/plugin-services']")
    const { stdout } = await preflight(['checks', 'list', '--config', config, '-o', 'json'])
    expect(
      Object.values(surface.checks)
        .flat()
        .filter((id) => !stdout.includes(`"id": "${id}"`)),
    ).toEqual([])
  })

  it('schemas', () => {
    expect(readdirSync(installed('dist/schema'))).toEqual(expect.arrayContaining([...surface.schemas]))
  })

  it('exports', async () => {
    // Users install the optional peer dependencies themselves. Here they come from this repository.
    const script = `
      import { registerHooks } from 'node:module'
      const parentURL = ${JSON.stringify(import.meta.url)}
      registerHooks({
        resolve(name, from, next) {
          try { return next(name, from) } catch { return next(name, { ...from, parentURL }) }
        },
      })
      const exported = {}
      for (const name of process.argv.slice(1)) exported[name] = Object.keys(await import(name))
      console.log(JSON.stringify(exported))`
    const entries = Object.keys(surface.exports).map(specifier)
    const { stdout } = await execa('node', ['--input-type=module', '-e', script, ...entries], {
      cwd: inject('installation'),
    })
    const exported = JSON.parse(stdout) as Lists
    expect(lost(surface.exports, (entry) => exported[specifier(entry)])).toEqual([])
  })

  it('types', () => {
    const sources = new Map(
      Object.keys(surface.types).map((entry, index) => [
        entry,
        files.write(`types-${index}.ts`, `export * from '${specifier(entry)}'`),
      ]),
    )
    const program = ts.createProgram([...sources.values()], {
      module: ts.ModuleKind.NodeNext,
      noLib: true,
      types: [],
    })
    const checker = program.getTypeChecker()
    const namesOf = (entry: string) => {
      const source = program.getSourceFile(sources.get(entry) ?? '')
      const module = source && checker.getSymbolAtLocation(source)
      return module && checker.getExportsOfModule(module).map(({ name }) => name)
    }
    expect(lost(surface.types, namesOf)).toEqual([])
  })

  it('routes', async () => {
    const config = files.write('serve.yaml', 'clusters: { gone: { addresses: [http://127.0.0.1:1] } }')
    const stopping = new AbortController()
    let stderr = ''
    const ended = preflight(
      ['serve', '--config', config, '--history', files.path('serve.db'), '--listen', '127.0.0.1:0'],
      { signal: stopping.signal, onStderr: (piece) => (stderr += piece) },
    )
    const statusOf = async (route: string) => {
      const url = /serving (http:\S+)/u.exec(stderr)?.[1] ?? expect.fail(stderr)
      const latest = (await (await fetch(`${url}/api/clusters/gone`)).json()) as { run: { id: string } }
      const response = await fetch(
        url +
          route
            .replace('/checks/:id', '/checks/health/node-alive')
            .replace(':name', 'gone')
            .replace(':run', latest.run.id),
      )
      await response.body?.cancel()
      return `${route} ${response.status}`
    }
    try {
      // The health of a cluster that does not answer is 503.
      const expected = surface.routes.map((route) => `${route} ${route === '/health/:name' ? 503 : 200}`)
      await vi.waitFor(
        async () => expect(await Promise.all(surface.routes.map(statusOf))).toEqual(expected),
        eventually,
      )
    } finally {
      stopping.abort()
      await ended
    }
  })
})
