import { expect, it } from 'vitest'
import { listItem } from './escape.ts'

it('keeps a value with a line break inside the code block of its step', () => {
  expect(listItem('-', 'Run:', ["echo 'a\n# b' |", '  wc'])).toBe(
    "- Run:\n  ```sh\n  echo 'a\n  # b' |\n    wc\n  ```",
  )
})
