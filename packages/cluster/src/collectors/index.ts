/**
 * The HTTP client for collectors of plugins.
 * @packageDocumentation
 */
export { openHttpClient, type HttpClientOptions, type OpenHttpClient } from './http-client.ts'
