import { defineCheck, facts, nodeKey } from '@restate-preflight/core'
import { releases, versionsWith } from '@restate-preflight/core/helpers'
import {
  settingKinds,
  settingNames,
  type NodeSettings,
  type SettingName,
} from '@restate-preflight/core/model'
import { isSilentNode } from '../../causes.ts'

export const settingsKept = defineCheck({
  id: 'consistency/settings-kept',
  should: 'a node that was upgraded since the earlier snapshot still uses the same settings',
  tags: ['nodes', 'settings', 'versions'],
  severity: 'low',
  per: 'node',
  phase: 'compared',
  facts: { settings: facts.settings, configuration: facts.nodesConfiguration },
  // Older versions do not report their settings.
  applies: { restate: versionsWith('settings-table') },
  settleMs: 0,
  required: false,
  messages: {
    changed: {
      summary: '{setting} has changed on {node} with the upgrade',
      details: '{setting} was {before} with {from}, and is {after} with {to}.',
      impact:
        'Unless you have changed the value, or the setting has a new default, the new version ignores what is configured.',
      fix: [
        {
          text: 'Look for {setting} in the release notes of Restate. If it was renamed, change the name in the configuration of {node}, and restart {node|it|them one at a time}. If you have changed its value, or it only has a new default, there is nothing to do.',
          tasks: ['configure'],
        },
        'To see which settings the new version reads, run `restate-server --dump-config` on {node}, with the same configuration.',
      ],
    },
  },
  run({ target, lifecycle, facts, previous, report, notApplicable }) {
    const nodes = previous('configuration')
    const settings = previous('settings')
    if (nodes === undefined || settings === undefined)
      return notApplicable('the earlier snapshot does not have its settings')
    if (nodes.clusterFingerprint !== facts.configuration.clusterFingerprint)
      return notApplicable('the earlier snapshot is of another cluster')
    if (isSilentNode(lifecycle, target.id))
      return notApplicable('the node does not answer: see health/node-alive')
    const [from, to] = [nodes, facts.configuration].map(
      (configuration) => configuration.nodes.find(({ id }) => nodeKey(id) === target.id)?.binaryVersion,
    )
    if (from == null || to == null || from === to) return notApplicable('it was not upgraded')
    for (const setting of settingNames) {
      const [before, after] = [shown(settings, setting), shown(facts.settings, setting)]
      // The new version cannot ignore a setting that was not set.
      if (settings[setting] == null || before === after || isNewDefault(setting, before, after)) continue
      report('changed', { node: target.id, setting, before, after, from, to }, { key: setting })
    }
  },
})

/** Redacted snapshots contain other names and URLs, so for these, only whether they are set is compared. */
const shown = (settings: NodeSettings, name: SettingName): string => {
  const value = settings[name] ?? null
  if (value === null) return 'not set'
  const isRedacted = name === 'cluster-name' || settingKinds[name] === 'place'
  return isRedacted ? 'set' : value
}

const changes = releases.flatMap(({ settings = [] }) => settings)

/** Also the other way round, after a downgrade. */
const isNewDefault = (setting: SettingName, before: string, after: string): boolean =>
  changes.some((change) => {
    const defaults = [change.before, change.kind === 'dropped' ? 'not set' : change.after]
    return change.name === setting && defaults.includes(before) && defaults.includes(after)
  })
