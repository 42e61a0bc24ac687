import { Idiomorph } from 'idiomorph'
import { drawCharts } from './charts.ts'
import { addCopyButtons } from './copy.ts'
import { applyFilter } from './filter.ts'
import { keepPlace } from './place.ts'
import { showTimes } from './times.ts'

/** Shows a newer version of the page, and changes only what differs. */
export const updatePage = (next: Document): void => {
  const [main, nextMain] = [document.querySelector('main'), next.querySelector('main')]
  if (main === null || nextMain === null) return
  document.title = next.title
  document.querySelector('link[rel=icon]')?.replaceWith(next.querySelector('link[rel=icon]') ?? '')
  addCopyButtons(nextMain)
  showTimes(nextMain)
  followFindings(next)
  keepPlace(() => {
    void Idiomorph.morph(main, nextMain, {
      callbacks: {
        beforeNodeMorphed: (node) => !(node instanceof HTMLInputElement),
        // Drawn by this script.
        beforeNodeRemoved: (node) => node.parentElement?.className !== 'chart',
      },
    })
    applyFilter()
    drawCharts()
  })
}

/** The ID of a finding changes with its wording, severity and targets. Its card takes the new ID, and so stays the same card. */
const followFindings = (next: Document): void => {
  const added = [...next.querySelectorAll<HTMLElement>('[data-subject]')]
  for (const card of document.querySelectorAll<HTMLElement>('[data-subject]')) {
    if (next.getElementById(card.id) !== null) continue
    const successor = added.find(
      ({ id, dataset }) =>
        dataset['subject'] === card.dataset['subject'] && document.getElementById(id) === null,
    )
    card.id = successor?.id ?? card.id
  }
}
