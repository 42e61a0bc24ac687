import { readdirSync } from 'node:fs'
import { join } from 'node:path'

/**
 * The folders in `src` of each package, from the lowest to the highest. A file may only import from its own place and from earlier ones,
 * and types count. `*` is the place of the files directly in `src` that the list does not name. `index.ts` and `plugin.ts` come last.
 */
const folderOrder = {
  'packages/cli':
    'api processes flags saved settings output stored help connect plugins advice running reports history check commands *',
  'packages/cluster':
    '* errors http transport metrics probes collect assemble metadata admin collectors deployments replay newer-server.ts open-cluster.ts',
  'packages/config':
    'mistake.ts position file config-search.ts layers.ts merge.ts duration.ts label.ts listen.ts namespace.ts parse-text.ts profiles.ts schedules validation * waivers',
  'packages/core':
    'words secrets steps model error input facts snapshot versions checks metadata cluster members calls settings what-if advice outages evaluate lifecycle page *',
  'packages/deployments': '* rollback replay can-i verify',
  'packages/engine':
    '* calls redact select judge waive report drive plugins collect run compare wait show-calls parts.ts',
  'packages/history': '* metrics rules store sqlite postgres timeline trend open',
  'packages/kubernetes': '* gateway guard',
  'packages/local-cluster': '* containers processes kubernetes harness start-cluster.ts start-anywhere.ts',
  'packages/maintenance': '* question upgrade can-i plan',
  'packages/node-settings': '* can-i read examine',
  'packages/reporters':
    'reporter.ts screen * summary pretty sarif metrics metadata html trend manual markdown diff.ts github.ts junit.ts nagios.ts ci.ts answers.ts formats.ts page.ts parts.ts',
  'packages/server':
    '* alerts fleet browser dashboard http watcher tasks.ts notices.ts grpc-health.ts serve.ts',
  'packages/testkit': '* simulation traffic index.ts internal.ts node.ts vitest.ts',
  'packages/wire': 'gen metadata query views *',
  'plugins/consistency': '* checks',
  'plugins/health': '* checks',
  'plugins/provisioning': '* checks',
  'plugins/services': '* checks',
}

const repository = join(import.meta.dirname, '..')

/** The zones of `import-x/no-restricted-paths` for a package: one for each pair of places, so that the message names both. */
export function listZones(root) {
  const places = listPlaces(root)
  const zones = []
  for (const [rank, lower] of places.entries()) {
    for (const higher of places.slice(rank + 1)) {
      zones.push({
        target: lower.paths,
        from: higher.paths,
        message: `${lower.name} may not import ${higher.name}, which is higher in tools/folder-order.mjs.`,
      })
    }
  }
  return zones
}

function listPlaces(root) {
  if (!(root in folderOrder)) throw new Error(`Add ${root} to tools/folder-order.mjs.`)
  const source = join(repository, root, 'src')
  const names = new Set([...folderOrder[root].split(' '), 'plugin.ts', 'index.ts'])
  const others = []
  for (const entry of readdirSync(source, { withFileTypes: true })) {
    if (names.has(entry.name)) continue
    if (entry.isDirectory())
      throw new Error(`Add the folder ${entry.name} of ${root} to tools/folder-order.mjs.`)
    others.push(join(source, entry.name))
  }
  const places = []
  for (const name of names) {
    if (name !== '*') places.push({ name: `src/${name}`, paths: [join(source, name)] })
    else if (others.length > 0) places.push({ name: 'a file directly in src', paths: others })
  }
  return places
}
