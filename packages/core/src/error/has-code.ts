import type { ErrorRecord } from '../model/error-record.ts'
import { type ErrorCode, errorCodes } from './catalogue.ts'

/** Whether an error has one of these codes. */
export const hasCode = ({ code }: Pick<ErrorRecord, 'code'>, ...codes: readonly ErrorCode[]): boolean =>
  codes.some((one) => one === code)

/** Whether the cluster sees a node as alive, but this machine cannot reach it. */
export const isOutOfReach = ({ code }: Pick<ErrorRecord, 'code'>): boolean => code === errorCodes.outOfReach

/** Whether the node was not asked, because `--single-address` was given. */
export const isSkipped = ({ code }: Pick<ErrorRecord, 'code'>): boolean => code === errorCodes.nodeSkipped

/** Whether a fact is not in a snapshot, because its run or capture did not ask for it. */
export const wasNotRequested = ({ code }: Pick<ErrorRecord, 'code'>): boolean =>
  code === errorCodes.notInSnapshot || code === errorCodes.notCaptured

/** Whether the run ended before the answer came, by its timeout or a signal. */
export const wasCutShort = ({ code }: Pick<ErrorRecord, 'code'>): boolean =>
  code === errorCodes.runTimedOut || code === errorCodes.interrupted

/** Whether the services were left out on purpose, for example because the cluster has not started yet. */
export const areServicesLeftOut = ({ code }: Pick<ErrorRecord, 'code'>): boolean =>
  code === errorCodes.servicesNotExamined

/** Whether the ingress, or a proxy before it, has answered with 401 or 403. */
export const isIngressDenied = ({ code }: Pick<ErrorRecord, 'code'>): boolean =>
  code === errorCodes.ingressDeniedAccess

/**
 * The reason for `unknown` if too few nodes answered: the error of a node that only this machine cannot reach, if there is one, or
 * else the given reason. Targets that are only out of reach are skipped and do not prevent the gate from passing.
 */
export const whyNotAsked = (
  missing: ReadonlyMap<string, ErrorRecord>,
  reason: string,
): ErrorRecord | string => [...missing.values()].find(isOutOfReach) ?? reason
