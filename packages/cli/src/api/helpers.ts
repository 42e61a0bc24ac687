/** The functions that the built-in checks share. */
export * from '@restate-preflight/core/helpers'
