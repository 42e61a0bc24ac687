/** Code within a sentence is a command if it runs one of these programs. The sentences of a runbook have only patterns of commands. */
const command = /(?:^| )(?:restate|restatectl|restate-preflight|kubectl|curl) /u

/** Puts a button next to each command. */
export const addCopyButtons = (root: ParentNode): void => {
  for (const code of root.querySelectorAll('.steps pre, .manual pre, code:not(pre *, .manual *)')) {
    const isBlock = code.matches('pre')
    if (!isBlock && !command.test(code.textContent)) continue
    const frame = document.createElement(isBlock ? 'div' : 'span')
    const button = document.createElement('button')
    frame.className = 'command'
    button.type = 'button'
    button.textContent = 'Copy'
    code.replaceWith(frame)
    frame.append(code, button)
  }
}

export const watchCopyButtons = (): void =>
  document.addEventListener('click', ({ target }) => {
    if (!(target instanceof HTMLButtonElement) || target.previousElementSibling === null) return
    void copy(target.previousElementSibling).then((isCopied) => {
      target.textContent = isCopied ? 'Copied' : 'Selected'
      setTimeout(() => (target.textContent = 'Copy'), 2_000)
    })
  })

/** Returns false if the command could only be selected. */
const copy = async (code: Element): Promise<boolean> => {
  try {
    await navigator.clipboard.writeText(code.textContent.trimEnd())
    return true
  } catch {
    // Without HTTPS, only pages on localhost have the clipboard API.
    getSelection()?.selectAllChildren(code)
    return document.execCommand('copy')
  }
}
