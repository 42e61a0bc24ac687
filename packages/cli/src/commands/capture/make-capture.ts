import { redactRecording } from '@restate-preflight/engine'
import { counted, type FactDefinition } from '@restate-preflight/core'
import type { CaptureNote, Recording } from '@restate-preflight/core/host'
import { bounded } from './bound.ts'
import { sealed } from '../../saved/integrity.ts'
import { namingFor } from './naming.ts'

export interface CaptureChoices {
  readonly tool: CaptureNote['tool']
  readonly redaction: CaptureNote['redaction']
  /** See namingFor. */
  readonly keyFile?: string | undefined
  /** Maximum size of the JSON before compression. */
  readonly maxBytes: number
  /** Facts of plugins. Default: none. */
  readonly own?: readonly FactDefinition<unknown>[]
}

export interface MadeCapture {
  readonly text: string
  readonly note: CaptureNote
}

/** Room for the hash, which is counted too. */
const sealBytes = 200

/**
 * Creates a capture from a recording: redacted, limited in size, and with a hash.
 * @throws PreflightError RP1020 or RP1212.
 */
export const makeCapture = (recording: Recording, choices: CaptureChoices): MadeCapture => {
  const { redaction, keyFile, maxBytes, tool, own } = choices
  const named = redaction === 'off' ? null : namingFor(redaction, keyFile)
  const redacted =
    named === null || redaction === 'off'
      ? recording
      : redactRecording(recording, redaction, named.naming, own)
  const capture: CaptureNote = { tool, redaction, keyId: named?.keyId ?? null, leftOut: [] }
  const whole = bounded({ ...redacted, capture }, maxBytes - sealBytes)
  return { text: `${JSON.stringify(sealed(whole))}\n`, note: whole.capture ?? capture }
}

/** A one-line summary of the capture. */
export const captureLine = ({
  file,
  bytes,
  note: { redaction, keyId, leftOut },
  recording: { nodes, facts, rereads = [] },
}: {
  readonly file: string
  readonly bytes: number
  readonly note: CaptureNote
  readonly recording: Recording
}): string => {
  const names =
    redaction === 'off'
      ? 'it contains names and addresses: review it before you share it'
      : redaction === 'drop'
        ? 'names and addresses are replaced by numbers'
        : `names and addresses are replaced by tokens${keyId === null ? '' : ` (key ${keyId})`}`
  const count = Object.keys(facts).length - leftOut.length
  return [
    `wrote ${file}: ${bytes} bytes, ${count} facts from ${counted(nodes.length, 'node')}`,
    rereads.length === 0 ? 'read once' : `read ${rereads.length + 1} times`,
    names,
    ...(leftOut.length === 0 ? [] : [`left out to stay within the size limit: ${leftOut.join(', ')}`]),
  ].join('; ')
}
