import { Idiomorph } from 'idiomorph'
import { drawCharts } from './charts.ts'
import { applyFilter, watchFilter } from './filter.ts'
import { localTime, showTimes } from './times.ts'
import { showTooltips } from './tooltip.ts'

/** Several clusters may be checked at the same moment. */
const pauseMs = 200
const pollMs = 3_000
/** A server that does not answer within this time is considered gone. */
const patienceMs = 8_000

/** Loads the page again and changes only what differs, so that focus, scroll position and open details are kept. */
const refresh = async (): Promise<void> => {
  const response = await fetch(location.href, { signal: AbortSignal.timeout(60_000) })
  if (!response.ok && response.status !== 404) return
  const next = new DOMParser().parseFromString(await response.text(), 'text/html')
  const [main, nextMain] = [document.querySelector('main'), next.querySelector('main')]
  if (main === null || nextMain === null) return
  document.title = next.title
  document.querySelector('link[rel=icon]')?.replaceWith(next.querySelector('link[rel=icon]') ?? '')
  await Idiomorph.morph(main, nextMain, {
    callbacks: {
      // Set by the user.
      beforeAttributeUpdated: (name) => name !== 'open',
      beforeNodeMorphed: (node) => !(node instanceof HTMLInputElement),
      // Drawn by this script.
      beforeNodeRemoved: (node) => node.parentElement?.className !== 'chart',
    },
  })
  applyFilter()
  drawCharts()
  showTimes()
}

let refreshes = Promise.resolve()
let isPlanned = false

/** At most one refresh runs, and one waits. */
const refreshSoon = (): void => {
  if (isPlanned) return
  isPlanned = true
  refreshes = refreshes.then(async () => {
    await new Promise((resolve) => setTimeout(resolve, pauseMs))
    isPlanned = false
    await refresh().catch(() => {})
  })
}

const listen = (): void => {
  const events = new EventSource('/api/events')
  // Something may have changed while there was no connection.
  events.addEventListener('open', refreshSoon)
  // The browser gives up after an error status, for example from a proxy.
  events.addEventListener('error', () => {
    if (events.readyState === EventSource.CLOSED) setTimeout(listen, pollMs)
  })
  events.addEventListener('cluster', ({ data }: MessageEvent<string>) => {
    const { name } = JSON.parse(data) as { readonly name: string }
    const shown = /^\/clusters\/([^/]+)/u.exec(location.pathname)?.[1]
    if (shown === undefined || decodeURIComponent(shown) === name) refreshSoon()
  })
}

/** An event stream stays open if the server hangs or the network drops packets. So the page asks, and also learns of new notices. */
const poll = async (last: { readonly notices: string | null; readonly at: number }): Promise<void> => {
  const notices = await fetch('/api/notices', { signal: AbortSignal.timeout(patienceMs) })
    .then((response) => (response.ok ? response.text() : null))
    .catch(() => null)
  showConnection(notices === null ? last.at : null)
  if (notices !== null && notices !== last.notices) refreshSoon()
  setTimeout(() => void poll({ notices, at: notices === null ? last.at : Date.now() }), pollMs)
}

const stalePrefix = 'Outdated: '

const showConnection = (lostAt: number | null): void => {
  const connection = document.querySelector('#connection')
  const text =
    lostAt === null
      ? 'live'
      : `The server has not answered since ${localTime(lostAt)}. This page is outdated.`
  if (connection === null || connection.textContent === text) return
  connection.textContent = text
  connection.classList.toggle('live', lostAt === null)
  document.body.classList.toggle('stale', lostAt !== null)
  if (lostAt === null) return
  document.title = stalePrefix + document.title.replace(stalePrefix, '')
  document.querySelector('link[rel=icon]')?.setAttribute('href', 'data:,')
}

drawCharts()
showTimes()
showTooltips()
watchFilter()
setInterval(showTimes, 1_000)
listen()
void poll({ notices: null, at: Date.now() })
