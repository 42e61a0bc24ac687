import type { Parse } from './layers.ts'
import { shown } from './mistake.ts'

export const namespaceWords = 'a Kubernetes namespace (lowercase letters, digits and hyphens)'

/** Whether Kubernetes allows this name for a namespace. */
export const isNamespace = (text: string): boolean => /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/.test(text)

export const asNamespace: Parse<string> = (text) =>
  isNamespace(text)
    ? { ok: true, value: text }
    : { ok: false, reason: `${shown(text)} is not ${namespaceWords}` }
