import { PreflightError } from '@restate-preflight/core'
import { isRecord } from '@restate-preflight/core/host'
import { reportSchemaVersion, type Report } from './report.ts'

/**
 * Reads a report that `-o json` wrote.
 * @throws PreflightError RP1202 if the text is not JSON, RP1214 if it is not a report, or has another major version.
 */
export const parseReport = (text: string, source: string): Report => {
  const value = parseJson(text, source)
  const version = isRecord(value) ? value['schemaVersion'] : undefined
  if (typeof version === 'string' && majorOf(version) !== majorOf(reportSchemaVersion)) {
    throw notReport(
      source,
      `its format is ${version}, but this version of restate-preflight reads ${majorOf(reportSchemaVersion)}.x`,
    )
  }
  if (!isReport(value)) throw notReport(source, 'it is incomplete')
  return value
}

const notReport = (source: string, reason: string): PreflightError =>
  new PreflightError('RP1214', `${source} is not a valid report: ${reason}`, { target: source })

const majorOf = (version: string): number => Number.parseInt(version, 10)

const parseJson = (text: string, source: string): unknown => {
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw new PreflightError('RP1202', `${source} is not valid JSON`, { target: source, cause })
  }
}

/** Checks only what this code uses. The published schema is complete. */
const isReport = (value: unknown): value is Report => {
  if (!isRecord(value)) return false
  const { tool, run, cluster, gate, grade } = value
  return (
    hasTexts(value, ['schemaVersion', 'verdict']) &&
    typeof value['coverage'] === 'number' &&
    hasTexts(tool, ['name', 'version']) &&
    isListOf(tool['plugins'], (plugin) => hasTexts(plugin, ['name', 'version'])) &&
    hasTexts(run, ['id', 'profile', 'startedAt', 'endedAt']) &&
    isListOf(run['addresses'], (address) => typeof address === 'string') &&
    isRecord(cluster) &&
    hasTexts(cluster['lifecycle'], ['state']) &&
    hasTexts(cluster['impact'], ['effect']) &&
    isListOf(cluster['versions'], (version) => typeof version === 'string') &&
    isListOf(
      cluster['nodes'],
      (node) => hasTexts(node, ['id', 'address', 'state']) && Array.isArray(node['roles']),
    ) &&
    isRecord(grade) &&
    isRecord(gate) &&
    isListOf(
      value['checks'],
      (check) =>
        hasTexts(check, ['id', 'outcome']) && isRecord(check['targets']) && Array.isArray(check['unknown']),
    ) &&
    isListOf(
      value['findings'],
      (finding) =>
        hasTexts(finding, ['fingerprint', 'check', 'severity', 'summary']) &&
        Array.isArray(finding['targets']),
    )
  )
}

const hasTexts = (value: unknown, fields: readonly string[]): value is Record<string, unknown> =>
  isRecord(value) && fields.every((field) => typeof value[field] === 'string')

const isListOf = (value: unknown, holds: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(holds)
