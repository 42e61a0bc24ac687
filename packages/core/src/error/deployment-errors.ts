import { preflight } from '../command.ts'
import type { ErrorDefinition } from './error-definition.ts'

/** Errors of the questions about deployments. */
export const deploymentErrors = {
  RP1050: {
    title: 'invalid deployment address',
    meaning: 'The address is neither an HTTP or HTTPS URL nor the ARN of a Lambda function with a version.',
    fix: ['Use the address that you will register, for example http://cart-v8:9080.'],
  },
  RP1051: {
    title: 'invalid manifest',
    meaning: 'The file is not the manifest that an endpoint returns for GET /discover.',
    fix: [{ text: 'To see how to save a manifest, run', command: preflight('explain', 'RP1051') }],
  },
  RP1052: {
    title: 'no such deployment',
    meaning: 'No registered deployment has this ID or address, or several have.',
    fix: ['Use the full ID of a registered deployment.'],
  },
  RP4030: {
    title: 'manifest not readable',
    meaning:
      'The address is already registered, so Restate does not contact it. This machine could not read its manifest either.',
    fix: ['Register the code at a new address, or also pass its manifest with --manifest FILE.'],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
