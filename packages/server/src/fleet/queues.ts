import type { Task } from '../task.ts'
import type { FleetMember } from './roster.ts'

/**
 * The queue of each task that a worker runs, by its key. A task on which all workers agree is in the queue of its kind and label. Any other
 * one is in a queue of the newest configuration that has it, so that no worker gets a job that it would not run, or would judge differently.
 */
export const queuesFor = (
  worker: string,
  members: readonly FleetMember[],
  tasks: readonly Task[],
): ReadonlyMap<string, string> => {
  const active = members
    .filter(({ isActive }) => isActive)
    .map(({ id, rank, labels, configuration }) => {
      const reaches = (label: string | null) => label === null || labels.includes(label)
      const runnable = configuration.tasks.filter(({ label }) => reaches(label))
      return { id, rank, reaches, variants: new Map(runnable.map(({ key, variant }) => [key, variant])) }
    })
  const own = active.find(({ id }) => id === worker)
  return new Map(
    tasks.flatMap(({ key, kind, label }) => {
      const variant = own?.variants.get(key)
      const owner = active.find(({ variants }) => variants.has(key))
      if (owner === undefined || owner.variants.get(key) !== variant) return []
      const common = label === null ? kind : `${kind}.${label}`
      if (active.every(({ reaches, variants }) => !reaches(label) || variants.get(key) === variant))
        return [[key, common]]
      return owner.rank === own?.rank ? [[key, `${common}/${owner.rank}`]] : []
    }),
  )
}

/** Whether a queue belongs to a configuration that no worker has any more. */
export const isAbandoned = (queue: string, members: readonly FleetMember[]): boolean => {
  const [, rank] = queue.split('/')
  return rank !== undefined && !members.some((member) => String(member.rank) === rank)
}
