/** The steps that name `--address` when no node answers. */
export const addressSteps = {
  correct:
    'Start the node, or correct the address in --address or in the configuration. The default is `http://localhost:5122`.',
  add: 'Pass another address of the cluster with --address.',
} as const

const forServe: ReadonlyMap<string, string> = new Map([
  [addressSteps.correct, 'Start the node, or correct the address that `serve` checks.'],
  [addressSteps.add, 'If the cluster has other nodes, add their addresses to those that `serve` checks.'],
])

/** The text of a step for the reader of a dashboard or an alert, who has run no command that could take a flag. */
export const withoutAddressFlag = (text: string): string => forServe.get(text) ?? text
