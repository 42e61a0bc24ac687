/**
 * The mask for what the owners of services and deployments have written into the registry. A run and the test kit both use it.
 * @packageDocumentation
 */

import { maskTexts, maskValue } from './mask-text.ts'
import { mask } from './span.ts'

/** The free text of a service or a handler. */
interface Described {
  readonly metadata?: Readonly<Record<string, string>>
  readonly documentation?: string
  readonly preloadedKeys?: readonly string[]
  readonly handlers?: readonly Described[]
}

/** Services, and their handlers, without secrets in their free text. */
export const maskServices = <T extends Described>(services: readonly T[]): readonly T[] =>
  services.map((service) => {
    const { metadata, documentation, preloadedKeys, handlers } = service
    const entries = Object.entries(metadata ?? {}).map(
      ([name, value]) => [name, maskValue(name, value)] as const,
    )
    return {
      ...service,
      ...(metadata && { metadata: Object.fromEntries(entries) }),
      ...(documentation && { documentation: maskTexts(documentation) }),
      ...(preloadedKeys && { preloadedKeys: maskTexts(preloadedKeys) }),
      ...(handlers && { handlers: maskServices(handlers) }),
    }
  })

/**
 * A flag of a registration, such as `--metadata=team=shop`. A value with a secret is hidden completely, because a part of it must not be
 * registered again.
 */
export const maskFlag = (flag: string): string => {
  const [, start, name = '', value = ''] = /^(--(?:metadata=)?([^=]*)=)(.*)$/s.exec(flag) ?? []
  if (start === undefined) return flag
  return maskValue(name, value) === value && maskTexts(flag) === flag ? flag : start + mask
}
