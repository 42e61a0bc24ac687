import {
  CallCommand,
  ErrorMessage,
  NamedCommand,
  Notification,
  OutputCommand,
  StartMessage,
} from './gen/restate/service_protocol.ts'

/** The messages between Restate and a service, with `encode` and `decode`. `decode` throws if the bytes are not valid protobuf. */
export const serviceMessages = {
  start: StartMessage,
  error: ErrorMessage,
  namedCommand: NamedCommand,
  callCommand: CallCommand,
  outputCommand: OutputCommand,
  notification: Notification,
}
