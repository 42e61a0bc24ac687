/** The fields of `status -o json` that are compared. Those of servers and the store need `--metadata`. */
export interface Status {
  readonly run: { readonly bytesReceived: number }
  readonly cluster: {
    readonly lifecycle: { readonly state: string; readonly nextSteps: readonly { readonly text: string }[] }
    readonly nodes: readonly {
      readonly id: string
      readonly generation: number
      readonly partitions: { readonly leads: number; readonly follows: number } | null
      readonly logs: { readonly sequencers: number } | null
    }[]
    readonly metadata: {
      readonly members: readonly string[]
      readonly leader: string | null
      readonly term: string | null
      readonly missing: readonly string[]
      readonly servers: readonly {
        readonly node: string
        readonly status: string | null
        readonly leader: string | null
        readonly term: string | null
        readonly applied: string | null
        readonly behind: string | null
        readonly firstIndex: string | null
        readonly lastIndex: string | null
      }[]
    } | null
    readonly partitions: { readonly count: number; readonly led: number | null } | null
    readonly logs: { readonly count: number; readonly provider: string } | null
    readonly provisioning: {
      readonly lines: readonly { readonly topic: string; readonly status: string }[]
      readonly plan: { readonly command: string } | null
    } | null
    readonly store: {
      readonly nodes: readonly {
        readonly node: string
        readonly read: { readonly tookMs: number | null; readonly error: { readonly code: string } | null }
        readonly storage: {
          readonly stopped: readonly string[]
          readonly backgroundErrors: number | null
          readonly writeStallSeconds: number | null
        } | null
        readonly failureDetector: {
          readonly alive: number
          readonly others: number
          readonly lonely: boolean | null
        } | null
        readonly fullestPool: { readonly name: string } | null
        readonly metricsError: { readonly code: string } | null
      }[]
    } | null
  }
}

/** What `restatectl status --extra` prints, in numbers. */
export interface RestatectlStatus {
  /** `N1:2`, in order. */
  readonly nodes: readonly string[]
  /** Node → partitions that it leads, and that it follows; nodes without any are left out. */
  readonly leads: Readonly<Record<string, number>>
  readonly follows: Readonly<Record<string, number>>
  readonly partitions: number
  readonly logs: number
  /** Node → logs whose tail it writes. */
  readonly sequencers: Readonly<Record<string, number>>
  readonly metadata: {
    readonly members: readonly string[]
    readonly leader: string | null
    readonly term: string | null
    /** Those of which it has a row. */
    readonly answering: readonly string[]
  }
}

/** Reads the tables of restatectl 1.7.12, section by section. */
export const parseRestatectlStatus = (text: string): RestatectlStatus => {
  const rows = (title: RegExp): readonly (readonly string[])[] => {
    const lines = text.split('\n')
    const start = lines.findIndex((line) => title.test(line))
    if (start < 0) return []
    const rest = lines.slice(start + 1)
    const end = rest.findIndex((line) => line.trim() === '')
    return rest.slice(0, end < 0 ? undefined : end).map((line) => line.trim().split(/\s{2,}/))
  }
  const processors = rows(/^Alive partition processors/).filter(([id]) => /^\d+$/.test(id ?? ''))
  const logs = rows(/^Logs v/).filter(([id]) => /^\d+$/.test(id ?? ''))
  const servers = rows(/^Metadata service/).filter(([id]) => /^N\d+$/.test(id ?? ''))
  const inMode = (mode: string) =>
    processors.filter(([, , own]) => own === mode).map(([, node]) => plainId(node))
  return {
    nodes: rows(/^Node Configuration/)
      .filter(([id]) => /^N\d+$/.test(id ?? ''))
      .map(([id, generation]) => `${id}:${generation}`),
    leads: tally(inMode('Leader')),
    follows: tally(inMode('Follower')),
    partitions: new Set(processors.map(([id]) => id)).size,
    logs: logs.length,
    // A sealed log has no sequencer until the next write.
    sequencers: tally(logs.flatMap((row) => row.find((cell) => /^N\d+:\d+$/.test(cell)) ?? []).map(plainId)),
    metadata: {
      members: servers[0]?.[4]?.match(/N\d+/g) ?? [],
      leader: servers[0]?.[3] ?? null,
      term: servers[0]?.[7] ?? null,
      answering: servers.map(([id]) => id ?? ''),
    },
  }
}

/** Our status in the shape of restatectl's. */
export const statusInTheirShape = ({
  cluster: { nodes, metadata, partitions, logs },
}: Status): RestatectlStatus => {
  const counts = (count: (node: (typeof nodes)[number]) => number | undefined) =>
    Object.fromEntries(nodes.map((node) => [node.id, count(node) ?? 0] as const).filter(([, own]) => own > 0))
  return {
    nodes: nodes.map(({ id, generation }) => `${id}:${generation}`),
    leads: counts((node) => node.partitions?.leads),
    follows: counts((node) => node.partitions?.follows),
    partitions: partitions?.count ?? 0,
    logs: logs?.count ?? 0,
    sequencers: counts((node) => node.logs?.sequencers),
    metadata: {
      members: metadata?.members ?? [],
      leader: metadata?.leader ?? null,
      term: metadata?.term ?? null,
      answering: (metadata?.members ?? []).filter((member) => !metadata?.missing.includes(member)),
    },
  }
}

/** Node → leader, applied index and term of each server that answers, from `restatectl metadata-server list-servers`. */
export const listedServers = (text: string): Readonly<Record<string, readonly string[]>> =>
  Object.fromEntries(
    text
      .split('\n')
      .map((line) => line.trim().split(/\s{2,}/))
      .filter(([node, ...cells]) => /^N\d+$/.test(node ?? '') && /^\d+$/.test(cells[6] ?? ''))
      .map(([node = '', , , leader = '', , applied = '', , term = '']) => [node, [leader, applied, term]]),
  )

const plainId = (node: string | undefined): string => node?.split(':')[0] ?? '?'

const tally = (names: readonly string[]): Readonly<Record<string, number>> =>
  Object.fromEntries(
    [...Map.groupBy(names, (name) => name)]
      .map(([name, own]) => [name, own.length] as const)
      .toSorted(([a], [b]) => a.localeCompare(b)),
  )
