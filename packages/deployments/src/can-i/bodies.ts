import { decoderOf, type HandlerContract, type Sdk } from '@restate-preflight/core/host'
import { shortList } from '@restate-preflight/engine/parts'
import {
  breaking,
  compareInputs,
  compareOutputs,
  compatible,
  notCompared,
  type SchemaChange,
} from './schemas/compare.ts'

/** Whether the new revision of a handler, which uses this SDK, accepts the inputs of the old one. */
export const inputChange = (before: HandlerContract, after: HandlerContract, sdk: Sdk): SchemaChange => {
  if (acceptsType(after.inputType, before.inputType))
    return compareInputs(before.input, after.input, decoderOf(sdk, after.input))
  // By default, SDKs declare an optional body without a schema, even for a handler that reads none.
  return before.inputType === null && after.input === null
    ? notCompared('it declares an input without a schema, which may be optional')
    : breaking(typeText(before.inputType, after.inputType))
}

/**
 * Whether a caller can read the new outputs. `reader` is the SDK of a calling service. If it is that of the handler, the caller is
 * taken to use the old type of the handler. A caller that did not expect a result ignores one.
 */
export const outputChange = (
  before: HandlerContract,
  after: HandlerContract,
  sdk: Sdk,
  reader?: Sdk,
): SchemaChange => {
  if (before.outputType === null) return compatible
  if (after.outputType === null && sdk.hidesOutputs === true) return notCompared('no output is declared')
  if (!acceptsType(before.outputType, after.outputType))
    return breaking(typeText(before.outputType, after.outputType))
  const { missingFields } = decoderOf(sdk, before.output)
  const own = reader && decoderOf(reader, before.output)
  const isStrict =
    own?.unknownFields === 'refused' || (own?.unknownFields === 'as-declared' && reader === sdk)
  return compareOutputs(before.output, after.output, {
    ...(isStrict ? own : { name: 'each caller', unknownFields: 'ignored' }),
    missingFields,
  })
}

/** A sentence, if the verdict rests on assumptions. */
export const assumptionText = ({ assumptions }: SchemaChange): readonly string[] =>
  assumptions.length === 0 ? [] : [`This assumes that ${shortList(assumptions)}.`]

/** Whether a content type, which can have wildcards, includes another one. */
const acceptsType = (range: string | null, type: string | null): boolean => {
  const [wide, narrow] = [range, type].map((one) => one?.replace(/\s*;.*/s, ''))
  return wide === narrow || wide === '*/*' || wide === narrow?.replace(/\/.*/s, '/*')
}

const typeText = (before: string | null, after: string | null): string =>
  `the body is ${after ?? 'empty'} instead of ${before ?? 'empty'}`
