/** The style of the page. Colors have a contrast of at least 4.5:1 in both modes. They only repeat what symbols and words show. */
export const style = `
:root { color-scheme: light dark;
  --page: #ffffff; --panel: #f5f7f9; --ink: #1b212a; --faint: #545e6b; --line: #d6dce3; --link: #1a56a8;
  --good: #0d6637; --good-tint: #e2f4e9; --warning: #7d5200; --warning-tint: #fcefd2;
  --bad: #ab1c19; --bad-tint: #fde8e6; --notice: #1a56a8; --notice-tint: #e5eefb; --lead: #2f6fc0; --follow: #b9cfeb }
@media (prefers-color-scheme: dark) { :root {
  --page: #11151b; --panel: #191f27; --ink: #e6eaef; --faint: #a6b1be; --line: #333d4a; --link: #93bdf6;
  --good: #76d6a1; --good-tint: #142d20; --warning: #f2c46c; --warning-tint: #33270f;
  --bad: #ff9f98; --bad-tint: #3a1917; --notice: #93bdf6; --notice-tint: #17263d; --lead: #6fa8ee; --follow: #2f4a6d } }
* { box-sizing: border-box }
body { margin: 0 auto; max-width: 72rem; padding: 1.25rem clamp(1rem, 4vw, 2.5rem) 3rem; background: var(--page); color: var(--ink);
  font: 1rem/1.55 system-ui, -apple-system, "Segoe UI", Roboto, sans-serif; overflow-wrap: anywhere }
pre { margin: .3rem 0; white-space: pre-wrap }
pre, code, .id { font-family: ui-monospace, SFMono-Regular, Menlo, Consolas, monospace; font-size: .9em }
pre, code { background: var(--panel); border: 1px solid var(--line); border-radius: .3rem; padding: .05em .3em }
td, th, dd, code, bdi { unicode-bidi: isolate }
a { color: var(--link) }
:focus-visible { outline: 3px solid var(--link); outline-offset: 2px; border-radius: .2rem }
h1, h2, h3, p, ul, ol, dl, figure { margin: 0 }
h1 { font-size: clamp(1.1rem, 3.5vw, 1.5rem); line-height: 1.3 }
h2 { font-size: 1.15rem; margin: 1.9rem 0 .7rem; padding-bottom: .35rem; border-bottom: 1px solid var(--line) }
h3 { font-size: 1.05rem }
section { font-size: .92rem }
ul, ol { padding-left: 1.3rem }
.faint { color: var(--faint) }
.skip { position: absolute; left: -100rem }
.skip:focus { position: static; display: inline-block; margin-bottom: .5rem }
.glyph { display: inline-block; min-width: 1.1em; text-align: center; font-weight: 700 }
.good { color: var(--good) } .warning { color: var(--warning) } .bad { color: var(--bad) } .notice { color: var(--notice) }
.hidden { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); white-space: nowrap }
.chip { display: inline-block; padding: .05rem .6rem .1rem .35rem; border-radius: 1rem; font-size: .85rem; font-weight: 600; white-space: nowrap }
.chip.good { background: var(--good-tint) } .chip.warning { background: var(--warning-tint) }
.chip.bad { background: var(--bad-tint) } .chip.notice { background: var(--notice-tint) } .chip.faint { background: var(--panel) }
.parts { display: flex; flex-wrap: wrap; gap: .1rem 1rem; align-items: baseline }
.hero { margin-top: .5rem; padding: 1rem 1.25rem; border: 1px solid var(--line); border-left: .5rem solid; border-radius: .6rem; background: var(--panel) }
.hero > :first-child { color: var(--ink) }
.hero h1 { display: flex; gap: .4rem } .hero p { margin-top: .4rem } .hero .parts { font-size: .9rem }
.grades ul { display: grid; grid-template-columns: repeat(auto-fit, minmax(13rem, 1fr)); gap: .6rem; margin-top: .75rem; padding: 0; list-style: none }
.grades li { position: relative; min-height: 4.2rem; padding: .6rem .7rem .6rem 4rem; border: 1px solid var(--line); border-radius: .6rem; background: var(--panel) }
.grades .good { background: var(--good-tint) } .grades .warning { background: var(--warning-tint) } .grades .bad { background: var(--bad-tint) }
.grades b { position: absolute; left: 0; top: .55rem; width: 4rem; font-size: 2.6rem; line-height: 1.15; text-align: center }
.grades li > :not(b) { display: block; color: var(--ink) } .grades li > span { font-size: .85rem; line-height: 1.35 } .grades span > span { white-space: nowrap }
.grades > p { margin-top: .4rem; font-size: .85rem }
.note { margin-top: 1rem; padding: .8rem 1.1rem; border-radius: .5rem; border: 1px solid var(--line); background: var(--panel) }
.steps li { margin-top: .3rem } .steps pre { padding: .3rem .6rem }
nav ul { display: flex; flex-wrap: wrap; gap: .3rem 1.2rem; list-style: none; padding: 0; margin-top: .75rem; font-size: .9rem }
.wide { overflow-x: auto; margin-top: 1rem }
table { border-collapse: collapse; width: 100%; font-size: .92rem; font-variant-numeric: tabular-nums }
caption { text-align: left; color: var(--faint); padding-bottom: .4rem; font-size: .9rem; max-width: calc(100vw - 2rem) }
th, td { padding: .38rem .8rem .38rem 0; text-align: left; vertical-align: top; border-top: 1px solid var(--line) }
.wide th, .wide td { white-space: nowrap }
.wide td.text { min-width: 14rem; white-space: normal }
thead th { border-top: 0; color: var(--faint); font-weight: 600; white-space: nowrap }
td.newest { background: var(--good-tint); color: var(--good) }
td.behind { background: var(--warning-tint); color: var(--warning); font-weight: 600 }
.bar { display: block; min-width: 7rem; margin-top: .35rem; height: .8rem; border-radius: .2rem; background: var(--panel); border: 1px solid var(--line); overflow: hidden }
.bar svg { display: block; width: 100%; height: 100% }
.bar .leads { fill: var(--lead) } .bar .follows { fill: var(--follow) }
.strip { display: flex; flex-wrap: wrap; gap: .3rem; list-style: none; padding: 0 }
.strip li { padding: .1rem .5rem .15rem .3rem; border-radius: .35rem; font-size: .85rem; font-weight: 600 }
.strip .good { background: var(--good-tint) } .strip .warning { background: var(--warning-tint) }
.strip .bad { background: var(--bad-tint) } .strip .notice { background: var(--notice-tint) }
.finding { margin-top: .6rem; padding: .7rem 1.1rem; font-size: .92rem; border: 1px solid var(--line); border-left: .35rem solid var(--line); border-radius: .5rem }
.finding.bad { border-left-color: var(--bad) } .finding.warning { border-left-color: var(--warning) } .finding.notice { border-left-color: var(--notice) }
.finding, .finding h3, .finding dd { color: var(--ink) } .facts dd { grid-column: -2 }
.finding h3 { display: flex; flex-wrap: wrap; gap: .3rem .6rem; align-items: baseline; font-size: 1rem }
.finding .id { margin-left: auto; color: var(--faint); font-size: .8rem; font-weight: 400 }
.finding > p, .finding details { margin-top: .3rem } .finding summary .faint { float: right }
.finding summary::after { content: ""; display: block; clear: both }
.facts dt, .finding dt { color: var(--faint) } .facts dd, .finding dd { margin: 0 }
.facts { display: grid; grid-template-columns: 11rem 1fr; gap: .25rem 1rem }
.finding dl { display: grid; grid-template-columns: 6rem 1fr; gap: .25rem 1rem; margin-top: .6rem }
.calls :is(th, td) { padding: .42rem .6rem; vertical-align: middle }
.calls tr > :not(:first-child) { width: 5rem; text-align: right; white-space: nowrap }
.calls tr > :first-child { position: relative; padding-left: 2rem } .calls tbody th { font-weight: 500 }
.calls .mark { position: absolute; left: .5rem } .calls small { display: block; font-size: .82rem; font-weight: 400; color: var(--faint) }
.calls a:not(:hover) { text-decoration: none } .calls td.failed { font-weight: 600 } .calls .idle { color: var(--faint) }
.calls .outage { background: var(--bad-tint) } .calls .outage :is(small, td.failed) { color: var(--bad) }
.calls svg { display: block; width: 7rem; height: 1.3rem; margin-left: 1rem; border-bottom: 1px solid var(--line); stroke: var(--follow); stroke-width: .75 }
.calls path.failed { stroke: var(--bad) }
#idle ul { columns: 20rem; margin-top: .5rem; padding: 0; list-style: none; font-size: .92rem } #idle li { padding: .2rem 0 }
details { margin-top: .7rem }
summary { cursor: pointer; color: var(--link) }
footer { margin-top: 3rem; padding-top: 1rem; border-top: 1px solid var(--line); color: var(--faint); font-size: .9rem }
@media screen and (max-width: 52rem) {
  .hero, .finding { padding: .75rem; font-size: .92rem } .finding h3 > :nth-child(2) { order: 1; width: 100% }
  /* The name gets a line of its own, above the figures. */
  .calls, .calls :is(caption, thead, tbody) { display: block } .calls thead { position: sticky; top: 0; z-index: 1; background: var(--page) }
  .calls tr { display: grid; grid-template-columns: 6fr 6fr 5fr 7fr 7fr 6fr; align-items: center; padding: .4rem; border-bottom: 1px solid var(--line) }
  .calls tr > :not(:first-child) { width: auto; padding: .1rem 0; border: 0; font-size: .78rem }
  .calls tr > :first-child { grid-column: 1 / -1; padding: 0 0 0 1.4rem; border: 0 } .calls .mark { left: 0 }
  .calls thead tr > :first-child { position: absolute; clip-path: inset(50%) } .calls svg { width: 80%; height: 1rem; margin-left: auto } }
@media (max-width: 40rem) {
  /* These tables are too wide for narrow screens, so the cells are stacked. */
  :is(#gaps, #checks, #registered .wide) :is(table, caption, tbody, tr, tbody th, td) { display: block; white-space: normal }
  :is(#gaps, #checks, #registered .wide) :is(tbody th, td) { border: 0; padding: .1rem 0 } :is(#gaps, #checks, #registered .wide) tr { border-top: 1px solid var(--line); padding: .3rem 0 }
  :is(#gaps, #checks, #registered .wide) thead { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }
  #registered .wide tbody tr { display: flex; flex-wrap: wrap; column-gap: .9rem } #registered .wide tbody th { width: 100% }
  #registered .wide td:empty { display: none } td[data-label]::before { content: attr(data-label) " "; color: var(--faint) }
  body > nav ul { flex-wrap: nowrap; overflow-x: auto; white-space: nowrap } .hero { line-height: 1.4 } h2 { margin-top: 1.2rem }
  .grades ul { grid-template-columns: 1fr 1fr; gap: .35rem; margin-top: .5rem } .grades li { min-height: 0; padding: .3rem .4rem .3rem 2.5rem }
  .grades b { top: .25rem; width: 2.5rem; font-size: 1.8rem } .grades li > strong { font-size: .9rem; line-height: 1.3 }
  .grades li > span, .grades > p { font-size: .75rem; line-height: 1.25 } .grades li > .why { display: none }
  .stacked :is(table, caption, tbody) { display: block } .stacked thead { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }
  .stacked tbody tr { display: flex; flex-wrap: wrap; gap: .1rem .9rem; padding: .4rem 0; border-top: 1px solid var(--line) }
  .stacked .wide tbody :is(th, td) { padding: 0; border: 0; min-width: 0; white-space: normal } .stacked tbody th { width: 100% }
  .stacked td:has(.chip, .bar)::before { content: none }
  #gaps td.awaited::before { content: "required: " }
  .finding dl, .facts { grid-template-columns: 1fr; gap: 0 } .finding dd, .facts dd { margin-bottom: .4rem } }
@media print {
  :root { color-scheme: light; --page: #fff; --panel: #fff; --ink: #000; --faint: #444; --line: #bbb }
  body { max-width: none; padding: 0; font-size: 10pt } nav, .skip { display: none }
  .wide { overflow: visible } .finding, tr, .hero { break-inside: avoid } h2, h3 { break-after: avoid }
  details::details-content { content-visibility: visible; block-size: auto } }
`
