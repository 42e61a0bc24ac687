/**
 * Keeps the reader's place while the page changes: what is open, focused, selected and scrolled to.
 * @packageDocumentation
 */

/** Whether each `details` element was open, also those that the page lacks for a while. */
const opened = new Map<string, boolean>()

/** Runs a change of the page. Its elements are recognized by the nearest ID, because the change may replace them. */
export const keepPlace = (change: () => void): void => {
  const restorers = [saveDetails(), saveFocus(), saveSelection(), saveScroll()]
  change()
  for (const restore of restorers) restore()
}

type Restore = () => void

const saveDetails = (): Restore => {
  for (const details of document.querySelectorAll('details')) opened.set(keyOf(details), details.open)
  return () => {
    for (const details of document.querySelectorAll('details'))
      details.open = opened.get(keyOf(details)) ?? details.open
  }
}

const saveFocus = (): Restore => {
  const focused = findFocus()
  if (focused === null) return () => {}
  const key = keyOf(focused)
  return () => {
    const candidates = [document.activeElement ?? focused, ...document.querySelectorAll(focused.localName)]
    const same = candidates.find((one) => keyOf(one) === key)
    if (same instanceof HTMLElement && same !== document.activeElement) same.focus({ preventScroll: true })
  }
}

/** `:focus` does not match while another window is in front. */
const findFocus = (): Element | null => document.activeElement?.closest('main *') ?? null

/** A link is known by its target, and any other element by its position among those that look alike. */
const keyOf = (element: Element): string => {
  const { localName, className } = element
  const frame = element.closest('[id]') ?? document.body
  if (frame === element) return element.id
  const alike = [...frame.querySelectorAll(localName)].filter(
    (one) => one.className === className && one.closest('[id]') === frame,
  )
  return `${frame.id} ${localName} ${element.getAttribute('href') ?? `${className} ${alike.indexOf(element)}`}`
}

/** A browser ends a selection if its text changes anywhere, for example in a count at the other end of the sentence. */
const saveSelection = (): Restore => {
  const selection = getSelection()
  if (selection === null || selection.isCollapsed) return () => {}
  const { anchorNode, anchorOffset, focusNode, focusOffset } = selection
  if (anchorNode === null || focusNode === null) return () => {}
  const [anchor, focus] = [saveOffset(anchorNode, anchorOffset), saveOffset(focusNode, focusOffset)]
  const [start, end] = [Math.min(anchorOffset, focusOffset), Math.max(anchorOffset, focusOffset)]
  const text = anchorNode === focusNode ? anchorNode.nodeValue?.slice(start, end) : undefined
  return () => {
    if (!anchorNode.isConnected || !focusNode.isConnected) return
    const value = anchorNode.nodeValue ?? ''
    const found = text === undefined || value.startsWith(text, start) ? -1 : value.indexOf(text)
    const [from, to] =
      found < 0 ? [anchor(), focus()] : [anchorOffset - start + found, focusOffset - start + found]
    selection.setBaseAndExtent(anchorNode, from, focusNode, to)
  }
}

/** An offset at the end of its node stays at the end. */
const saveOffset = (node: Node, offset: number): (() => number) => {
  const lengthOf = (): number => node.nodeValue?.length ?? node.childNodes.length
  const isAtEnd = offset === lengthOf()
  return () => (isAtEnd ? lengthOf() : Math.min(offset, lengthOf()))
}

/** Keeps most of the first visible elements where they are. Browsers follow a single one, and give up if it moves or is replaced. */
const saveScroll = (): Restore => {
  const all = [...document.querySelectorAll('main [id]')]
    .filter(isShown)
    .map((element) => ({ id: element.id, box: element.getBoundingClientRect() }))
  const visible = all.filter(({ box }) => box.top >= 0 && box.top < innerHeight)
  const around = all.filter(({ box }) => box.top < 0 && box.bottom > 0).slice(-1)
  const focused = findFocus()?.closest('[id]')?.id
  const pointed = document.querySelector('.chart:hover')?.id
  const isAtTop = scrollY === 0
  return () => {
    const used = [pointed, focused].map((own) => visible.filter(({ id }) => id === own))
    const groups = [...used, visible.slice(0, maxAnchors), around]
    const [shifts = []] = groups.map(shiftsOf).filter(({ length }) => length > 0)
    const shift = shifts[Math.floor((shifts.length - 1) / 2)] ?? 0
    if (!isAtTop && shift !== 0) scrollBy(0, shift)
  }
}

const maxAnchors = 5

/** How far each of the elements has moved, the smallest distance first. */
const shiftsOf = (elements: readonly { readonly id: string; readonly box: DOMRect }[]): readonly number[] =>
  elements
    .flatMap(({ id, box }) => {
      const element = document.getElementById(id)
      return element !== null && isShown(element) ? element.getBoundingClientRect().top - box.top : []
    })
    .toSorted((a, b) => a - b)

const isShown = (element: Element): boolean =>
  element.getClientRects().length > 0 && element.parentElement?.closest('details:not([open])') == null
