import { setFlagsFromString } from 'node:v8'

/** Tunes V8 for a process that mostly waits. By default, its heap grows to several times of what 50 clusters need. */
export const saveMemory = (): void => {
  setFlagsFromString('--semi-space-growth-factor=1')
  setFlagsFromString('--heap-growing-percent=40')
  // The young generation is now too small to gain from more threads.
  setFlagsFromString('--no-parallel-scavenge')
  // TurboFan takes much memory, and saves checks little time.
  setFlagsFromString('--no-turbofan')
  // By default, Maglev compiles most of a check within minutes, and the process keeps the memory that this has taken.
  setFlagsFromString('--invocation-count-for-maglev=50000')
}
