import { counted } from '@restate-preflight/core'
import { openThePorts } from '@restate-preflight/core/helpers'
import { errorCodes } from '@restate-preflight/core/host'
import type { Membership } from '@restate-preflight/maintenance'

const maxNamed = 3

/** A sentence with the address and the cause for each node that does not answer, and the usual remedy if packets to all of them are dropped. */
export const silentNodesIn = ({ silent, state }: Membership): readonly string[] => {
  const left = silent.length - maxNamed
  return [
    ...silent
      .slice(0, maxNamed)
      .map(
        ({ name, address, cause }) =>
          `No answer from ${name === null ? '' : `${name} at `}${address}: ${causeAt(address, cause)}.`,
      ),
    ...(left > 0 ? [`No answer from ${counted(left, 'more node')}.`] : []),
    ...(state === 'no-contact' && silent.some(({ code }) => code === errorCodes.connectionTimedOut)
      ? [openThePorts]
      : []),
  ]
}

/** The text of an error, for a sentence that already has its address. */
export const causeAt = (address: string, message: string): string => {
  const [, start = '', rest = message] = /^(\S+): (.*)$/s.exec(message) ?? []
  const isAddress = start.replace(/\/$/, '') === address.replace(/\/$/, '')
  return (isAddress ? rest : message).replace(/\.$/, '')
}
