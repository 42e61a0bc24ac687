/** Builders and test cases for checks. */
export * from '@restate-preflight/testkit'
