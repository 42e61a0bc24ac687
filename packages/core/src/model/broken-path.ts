/**
 * Partitions that do not answer, and the part that is broken. `ingress` is the key of a node, or null for the URL in the configuration.
 *
 * - `link`: no partition that `leader` leads answers through this ingress, and nothing shows that the leader is the cause.
 * - `ingress`: the partitions do not answer through this ingress, and a single link does not explain it.
 * - `partition`: the partitions answer through no ingress that was tried.
 */
export type BrokenPath = PathWithoutNodes & {
  /** The keys of its ingress and its leader, as far as they are known. */
  readonly nodes: readonly string[]
}

/** The same without its nodes. */
export type PathWithoutNodes = { readonly partitions: readonly number[] } & (
  | { readonly part: 'link'; readonly ingress: string; readonly leader: string }
  | { readonly part: 'ingress'; readonly ingress: string | null }
  | { readonly part: 'partition'; readonly leader: string | null }
)
