import type { LocalCluster, LocalNode } from '@restate-preflight/local-cluster'

export const metadataLeader = async (cluster: LocalCluster): Promise<LocalNode> => {
  const { stdout } = await cluster.restatectl(['metadata-server', 'list-servers'])
  // NODE STATUS VERSION LEADER …
  const id = /^\s*N\d+\s+Member\s+v\d+\s+(N\d+)\b/m.exec(stdout)?.[1]
  const name = [...(await cluster.nodeIds())].find(([, each]) => each === id)?.[0]
  if (name === undefined) throw new Error(`no leader in\n${stdout}`)
  return cluster.node(name)
}
