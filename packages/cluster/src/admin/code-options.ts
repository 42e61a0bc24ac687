import type { CodeOptions } from '@restate-preflight/core/model'

/** The settings of a service or a handler in the Admin API. */
export interface RawOptions {
  readonly metadata?: unknown
  readonly documentation?: Optional<string>
  readonly enable_lazy_state?: Optional<boolean>
  readonly state_preload_policy?: Optional<'All' | { readonly Partial: readonly string[] }>
  readonly retry_policy?: {
    readonly initial_interval?: Optional<string>
    readonly exponentiation_factor?: Optional<number>
    readonly max_interval?: Optional<string>
    readonly max_attempts?: Optional<number>
    readonly on_max_attempts?: Optional<string>
  }
  readonly idempotency_retention?: string | null
  readonly journal_retention?: string | null
  readonly workflow_completion_retention?: string | null
  readonly inactivity_timeout?: string | null
  readonly abort_timeout?: string | null
}

type Optional<T> = T | null | undefined

/** The options that are set, which can contain secrets. The Admin API writes `Kill`, and manifests write `KILL`. */
export const codeOptionsOf = ({
  documentation,
  enable_lazy_state,
  state_preload_policy: preload,
  retry_policy: raw,
}: RawOptions): CodeOptions => {
  const policy = onlySet({
    initialInterval: raw?.initial_interval,
    exponentiationFactor: raw?.exponentiation_factor,
    maxInterval: raw?.max_interval,
    maxAttempts: raw?.max_attempts,
    onMaxAttempts: (['pause', 'kill'] as const).find((one) => one === raw?.on_max_attempts?.toLowerCase()),
  })
  return onlySet({
    documentation,
    enableLazyState: enable_lazy_state,
    preloadedKeys: preload === 'All' ? null : preload?.Partial,
    retryPolicy: Object.keys(policy).length === 0 ? null : policy,
  })
}

/** An object without its properties that are null or undefined. */
export const onlySet = <T extends object>(all: T): { readonly [Name in keyof T]?: NonNullable<T[Name]> } =>
  Object.fromEntries(Object.entries(all).filter(([, value]) => value != null)) as object
