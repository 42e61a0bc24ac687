import type { Settings } from '@restate-preflight/config'
import { counted, list, type Plugin } from '@restate-preflight/core'
import { isBuiltin, markdownTable, pluginOf } from '@restate-preflight/core/host'
import type { Plan } from '@restate-preflight/engine'
import { policyWords } from '../settings/policy-words.ts'

/** The page of a plugin as Markdown: its checks, and how to run them. */
export const pluginPage = ({ namespace, name, version, checks }: Plugin): string => {
  const origin = isBuiltin(name) ? 'A built-in plugin' : `The plugin ${name} ${version},`
  const sorted = checks.toSorted((a, b) => (a.id < b.id ? -1 : 1))
  return [
    `# ${namespace}`,
    `${origin} with ${counted(checks.length, 'check')}. \`check ${namespace}\` runs only this plugin, and \`explain ID\` shows a check.`,
    ...(checks.length === 0
      ? []
      : [sorted.map(({ id, severity, should }) => `- \`${id}\` (${severity}): ${should}`).join('\n')]),
  ].join('\n\n')
}

const purposes = new Map([
  ['default', 'The profile of runs that name none. It leaves out the expensive checks.'],
  ['pre-deploy', 'The checks to pass before a deployment.'],
  ['maintenance', 'The checks to pass before a node is stopped, for example for an upgrade.'],
  ['audit', 'Also runs the expensive checks. Run it on a schedule to find problems early.'],
])

/** The page of a profile as Markdown: what it runs with this configuration, and when it passes. */
export const profilePage = (settings: Settings, { planned }: Plan, plugins: readonly Plugin[]): string => {
  const { profile } = settings
  const rows = plugins.map(({ namespace, checks }) => {
    const own = planned.filter(({ check }) => pluginOf(check.id) === namespace)
    return [
      namespace,
      `${own.length} of ${checks.length}`,
      String(own.filter(({ advisory }) => advisory).length),
    ]
  })
  const advisory = rows.flatMap(([name = '', , count]) => (count === '0' ? [] : name))
  const rules = [...policyWords(settings)]
  if (advisory.length > 0) rules.push(`Advisory findings of ${list(advisory)} are shown, but do not count.`)
  return [
    `# ${profile}`,
    purposes.get(profile) ?? 'A profile of your configuration.',
    markdownTable(['plugin', 'checks', 'advisory'], rows),
    rules.map((rule) => `- ${rule}`).join('\n'),
    `Run it with \`check ${profile}\` or \`gate ${profile} -- COMMAND\`. \`config print ${profile}\` shows all its settings.`,
  ].join('\n\n')
}
