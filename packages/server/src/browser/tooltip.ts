import { utcTime } from '../utc-time.ts'

/** Shows the state and the time of the part of a timeline under the pointer. */
export const showTooltips = (): void => {
  const tooltip = document.body.appendChild(document.createElement('div'))
  tooltip.id = 'tooltip'
  tooltip.hidden = true
  document.addEventListener('pointermove', ({ target, clientX, clientY }) => {
    const { text, since = '', until = '' } = target instanceof SVGRectElement ? target.dataset : {}
    tooltip.hidden = text === undefined
    if (text === undefined) return
    tooltip.textContent = `${text}\n${utcTime(since)}${until === since ? '' : ` \u2013 ${utcTime(until)}`}`
    const left = Math.min(clientX + 12, document.documentElement.clientWidth - tooltip.offsetWidth)
    tooltip.style.translate = `${Math.max(left, 0)}px ${clientY + 16}px`
  })
}
