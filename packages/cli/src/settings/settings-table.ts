/** The name, the value and the origin of a setting. */
export type SettingRow = readonly [name: string, value: string, origin: string]

/** Longer values, such as lists of plugins, would move the origin of all settings out of a terminal. */
const maxAligned = 32

/** Settings with their origins, one per line, in columns. */
export const settingsTable = (rows: readonly SettingRow[]): string => {
  const nameWidth = Math.max(...rows.map(([name]) => name.length))
  const valueWidth = Math.max(
    ...rows.map(([, value]) => value.length).filter((length) => length <= maxAligned),
  )
  return rows
    .map(([name, value, origin]) => `${name.padEnd(nameWidth)}  ${value.padEnd(valueWidth)}  ${origin}\n`)
    .join('')
}
