import { allClustersReport, allClustersStatus } from '@restate-preflight/engine'
import { reportSchemas } from '@restate-preflight/engine/schema'
import { Ajv } from 'ajv'
import { describe, expect, it } from 'vitest'
import { json } from '../src/index.ts'
import { history } from './history-reports.ts'
import { diff, gets, list, many, versions } from './metadata-reports.ts'
import { scenarios } from './scenarios.ts'
import { forecasts, trend } from './trend-reports.ts'
import { late, met } from './wait-reports.ts'

const schemas = reportSchemas()

const mistakes = (name: string, text: string) => {
  const validate = new Ajv({ allErrors: true, allowUnionTypes: true }).compile(schemas.get(name) ?? false)
  validate(JSON.parse(text))
  return validate.errors ?? []
}

describe('the published schemas', () => {
  it.each(Object.entries(scenarios))('accept the report %s', (_, build) => {
    expect(mistakes('report', json(build()))).toEqual([])
  })

  it.each([
    ...Object.values(gets).map((report) => ['metadata-get', json(report)] as const),
    ['metadata-list', json(list)],
    ['metadata-versions', json(versions)],
    ['metadata-versions', json(many)],
    ['metadata-diff', json(diff)],
    ['report-all', json(allClustersReport(Object.values(scenarios).map((build) => build())))],
    [
      'status-all',
      json(
        allClustersStatus(
          Object.values(scenarios).map((build) => build()),
          null,
        ),
      ),
    ],
    ['history', json(history)],
    ['trend', json(trend)],
    ['forecast', json(forecasts)],
    ['wait', json(met)],
    ['wait', json(late)],
  ] as const)('accept a report of %s', (name, text) => {
    expect(mistakes(name, text)).toEqual([])
  })

  it('accept additional fields, and refuse another major version and missing fields', () => {
    const [build] = Object.values(scenarios)
    const report = JSON.parse(json(build?.())) as Readonly<Record<string, unknown>>
    const { verdict: _, ...without } = report
    const of = (changed: unknown) => mistakes('report', JSON.stringify(changed)).length
    expect(of({ ...report, schemaVersion: '2.7.0', weather: 'fair' })).toBe(0)
    expect(of({ ...report, schemaVersion: '3.0.0' })).toBe(1)
    expect(of(without)).toBe(1)
  })
})
