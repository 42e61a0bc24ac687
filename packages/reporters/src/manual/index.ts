/** Shows the pages of the manual, which are written in Markdown. Reports do not load the parser. */
export { manualHtml } from './html.ts'
export { manualPretty } from './pretty.ts'
