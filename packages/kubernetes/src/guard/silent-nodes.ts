import { counted } from '@restate-preflight/core'
import { isSilent } from '@restate-preflight/core/host'
import type { Membership } from '@restate-preflight/engine'

const maxNamed = 3

/** A sentence with the address and the cause for each node that does not answer. */
export const silentNodesIn = ({ nodes }: Membership): readonly string[] => {
  const silent = nodes.filter(({ state }) => isSilent(state))
  const left = silent.length - maxNamed
  return [
    ...silent
      .slice(0, maxNamed)
      .map(
        ({ name, address, because }) =>
          `No answer from ${name === null ? '' : `${name} at `}${address}: ${causeAt(address, because)}.`,
      ),
    ...(left > 0 ? [`No answer from ${counted(left, 'more node')}.`] : []),
  ]
}

/** The text of an error, for a sentence that already has its address. */
export const causeAt = (address: string, message: string): string => {
  const [, start = '', rest = message] = /^(\S+): (.*)$/s.exec(message) ?? []
  const isAddress = start.replace(/\/$/, '') === address.replace(/\/$/, '')
  return (isAddress ? rest : message).replace(/\.$/, '')
}
