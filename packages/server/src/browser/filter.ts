/** The text of the filter. It outlasts its field, which is missing while no node answers. The entry of the browser's history keeps it for Back. */
let filter = (history.state as { readonly filter?: string } | null)?.filter ?? ''

/** Shows only the services whose names contain all words of the filter. Returns whether an idle service is among them. */
export const applyFilter = (): boolean => {
  const input = document.querySelector<HTMLInputElement>('#filter')
  if (input === null) return false
  if (input.value !== filter) input.value = filter
  const words = filter.toLowerCase().match(/\S+/gu) ?? []
  const rows = [...document.querySelectorAll<HTMLElement>('#registered [data-name]')]
  for (const row of rows)
    row.hidden = !words.every((word) => row.dataset['name']?.toLowerCase().includes(word))
  const shown = rows.filter(({ hidden }) => !hidden)
  for (const list of document.querySelectorAll<HTMLElement>('#registered tbody, #idle'))
    list.hidden = !shown.some((row) => list.contains(row))
  document
    .querySelector('#matches')
    ?.replaceChildren(words.length === 0 ? '' : `${shown.length} of ${rows.length}`)
  return words.length > 0 && shown.some((row) => row.closest('#idle') !== null)
}

/** Restores the filter, and filters while the user types. Expands the idle services if some of them match. */
export const watchFilter = (): void => {
  const show = (): void => {
    const hasIdle = applyFilter()
    document.querySelector('#idle')?.toggleAttribute('open', hasIdle)
  }
  if (filter !== '') show()
  document.addEventListener('input', ({ target }) => {
    filter = (target as HTMLInputElement).value
    show()
    history.replaceState({ filter }, '')
  })
}
