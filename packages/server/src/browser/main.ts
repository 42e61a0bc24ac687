import { utcTime } from '../utc-time.ts'
import { drawCharts } from './charts.ts'
import { addCopyButtons, watchCopyButtons } from './copy.ts'
import { watchFilter } from './filter.ts'
import { showTimes } from './times.ts'
import { showTooltips } from './tooltip.ts'
import { updatePage } from './update.ts'

const pollMs = 2_000
/** A server that does not answer within this time is considered gone. */
const patienceMs = 8_000
/** A page with a long timeline can take this long. */
const loadMs = 60_000
/** After a restart of `serve`, the earlier results stay this long if it has no new ones. */
const restartMs = 60_000

/** The revision that the page shows; null if it has to be loaded again. */
let shown: string | null = null
let isLoading = false
let answeredAt = Date.now()
/** Since when the server has a page without results, while this one has some. */
let uncheckedSince: number | null = null

/** Asks the server whether the page has changed. Each request ends at once, so any number of tabs can share the connections of a browser. */
const poll = async (): Promise<void> => {
  const query = new URLSearchParams({ cluster: document.querySelector('main')?.dataset['cluster'] ?? '' })
  const revision = await get(`/revision?${query.toString()}`, patienceMs)
    .then((response) => (response.ok ? response.text() : null))
    .catch(() => null)
  if (revision === null) return showConnection(`The server has not answered since ${utcTime(answeredAt)}.`)
  answeredAt = Date.now()
  if (revision !== shown && !isLoading) void refresh(revision)
}

const refresh = async (revision: string): Promise<void> => {
  isLoading = true
  const next = await load().catch(() => null)
  isLoading = false
  if (next === null) return showConnection('The server could not load this page again.')
  const losesResults = isUnchecked(next) && !isUnchecked(document)
  uncheckedSince = losesResults ? (uncheckedSince ?? Date.now()) : null
  if (uncheckedSince !== null && Date.now() - uncheckedSince < restartMs)
    return showConnection('The server has restarted, and its first check has not ended yet.')
  updatePage(next)
  showConnection(null)
  shown = revision
}

/** Null after an error, for example of a proxy or the history. A page can disappear, such as that of a removed service. */
const load = async (): Promise<Document | null> => {
  const response = await get(location.href, loadMs)
  if (!response.ok && response.status !== 404) return null
  return new DOMParser().parseFromString(await response.text(), 'text/html')
}

/** With its cache, a browser would make the tabs that ask for the same address wait for each other. */
const get = (url: string, timeoutMs: number): Promise<Response> =>
  fetch(url, { cache: 'no-store', signal: AbortSignal.timeout(timeoutMs) })

const isUnchecked = (page: Document): boolean => page.querySelector('main[data-unchecked]') !== null

const stalePrefix = 'Outdated: '

/** Shows why the page is outdated, or with null, that it is live. */
const showConnection = (problem: string | null): void => {
  const connection = document.querySelector('#connection')
  const text = problem === null ? 'live' : `${problem} This page is outdated.`
  if (problem !== null) shown = null
  if (connection === null || connection.textContent === text) return
  connection.textContent = text
  connection.classList.toggle('live', problem === null)
  document.body.classList.toggle('stale', problem !== null)
  if (problem === null) return
  document.title = stalePrefix + document.title.replace(stalePrefix, '')
  document.querySelector('link[rel=icon]')?.setAttribute('href', 'data:,')
}

const keepPolling = async (): Promise<void> => {
  await poll()
  setTimeout(() => void keepPolling(), pollMs)
}

addCopyButtons(document)
drawCharts()
showTimes()
showTooltips()
watchCopyButtons()
watchFilter()
setInterval(() => showTimes(), 1_000)
// Browsers slow down the timers of hidden tabs.
document.addEventListener('visibilitychange', () => void (document.hidden || poll()))
void keepPolling()
