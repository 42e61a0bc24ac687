import { type Place, serveServices, type ServiceEndpoint } from '@restate-preflight/local-cluster'
import { createServiceHandler, serde, service } from '@restatedev/restate-sdk'

/** A release of 200 handlers with JSON schemas. With 20 fields in each schema, it adds about 0.5 MB to the registry. */
export const serveLargeRelease = (fields: number, place: Place): Promise<ServiceEndpoint> => {
  const properties = Object.fromEntries(
    Array.from({ length: fields }, (_, index) => [
      `field${index}`,
      { type: 'string', description: `The field ${index}`, maxLength: 200 },
    ]),
  )
  const json = serde.json.schema({ type: 'object', properties })
  const handler = () => createServiceHandler({ input: json, output: json }, async () => ({}))
  const createService = (_: unknown, number: number) =>
    service({
      name: `Service${number}`,
      handlers: Object.fromEntries(Array.from({ length: 20 }, (_, index) => [`handler${index}`, handler()])),
    })
  return serveServices(Array.from({ length: 10 }, createService), place)
}
