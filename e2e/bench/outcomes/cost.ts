import { readFileSync, writeFileSync } from 'node:fs'
import type { LocalNode } from '@restate-preflight/local-cluster'
import { serverCpuMs } from '../services/measure.ts'

/** What some work has cost a server. */
export interface Cost {
  readonly cpuMs: number
  /** The peak growth of its resident memory. */
  readonly residentMb: number
  /** The same without mapped files. Linux can evict the code of an idle server, and the next query loads it again. */
  readonly allocatedMb: number
}

/** Linux records the peak only for the whole resident memory, so the allocated part is sampled. */
const sampleMs = 5

const megabytesOf = ({ pid }: LocalNode, field: 'VmRSS' | 'VmHWM' | 'RssAnon'): number =>
  Number(new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1_024

export const costOf = async (node: LocalNode, work: () => Promise<unknown>): Promise<Cost> => {
  // Resets the peak of the resident memory.
  writeFileSync(`/proc/${node.pid}/clear_refs`, '5')
  const cpuMs = serverCpuMs(node)
  const [resident, allocated] = [megabytesOf(node, 'VmRSS'), megabytesOf(node, 'RssAnon')]
  let peak = allocated
  using _sampling = setInterval(() => {
    peak = Math.max(peak, megabytesOf(node, 'RssAnon'))
  }, sampleMs)
  await work()
  return {
    cpuMs: serverCpuMs(node) - cpuMs,
    residentMb: Math.max(megabytesOf(node, 'VmHWM') - resident, 0),
    allocatedMb: peak - allocated,
  }
}
