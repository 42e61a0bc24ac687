import type { Action } from '../steps/action.ts'
import type { Ident } from '../model/index.ts'

/** The result for one topic. */
export interface ReviewLine {
  readonly topic: ReviewTopic
  /** `unknown` if it could not be determined. */
  readonly status: 'ok' | 'warning' | 'unknown'
  readonly text: string
  /** What to fix before the cluster is provisioned; null if no action is needed. */
  readonly fix: Action | null
}

/** The topics of the review, in the order in which they are shown. */
export const reviewTopics = [
  'nodes',
  'cluster name',
  'roles',
  'metadata addresses',
  'versions',
  'replication',
] as const
/** What a line of the review is about. */
export type ReviewTopic = (typeof reviewTopics)[number]

/** A node that is waiting to be provisioned, with its ident. */
export interface AnsweringNode {
  readonly address: string
  readonly ident: Ident
}
