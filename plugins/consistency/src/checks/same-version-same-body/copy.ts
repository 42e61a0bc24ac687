/** The content of a value in one place. */
export interface ValueCopy {
  /** The key of a node, or `theStore`. */
  readonly place: string
  readonly version: number
  readonly digest: string
  readonly codec: number | null
}

export const theStore = 'the metadata store'
