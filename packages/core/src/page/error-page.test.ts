import { describe, expect, it } from 'vitest'
import { toAction } from '../steps/action.ts'
import { errorCatalogue, isErrorCode } from '../error/catalogue.ts'
import { lifecycleMeanings } from '../error/lifecycle-meanings.ts'
import { composeErrorPage } from './error-page.ts'

describe('the page of an error code', () => {
  it('has a header instead of the title of the text', () => {
    expect(composeErrorPage('RP1104', '# RP1104\n\n## How it appears\n')).toBe(`# RP1104 invalid plugin

The module does not export the result of \`definePlugin\`, or one of its checks is invalid.

**Correct what the message shows. A plugin exports the result of \`definePlugin\` as default.**

## How it appears
`)
  })

  it('contains the texts of the catalogue and of the table of states, with escaped placeholders', () => {
    for (const code of Object.keys(errorCatalogue).filter(isErrorCode)) {
      const page = composeErrorPage(code, '')
      for (const { meaning, fix } of [errorCatalogue[code], ...(lifecycleMeanings[code] ?? [])]) {
        expect(page).toContain(meaning)
        for (const { text } of fix.map(toAction)) expect(page).toContain(text.replaceAll('<', '\\<'))
      }
    }
  })
})
