import type { ErrorDefinition } from './error-definition.ts'

/** Errors of the questions about deployments. */
export const deploymentErrors = {
  RP1050: {
    name: 'invalidDeploymentAddress',
    title: 'invalid deployment address',
    meaning: 'The address is neither an HTTP or HTTPS URL nor the ARN of a Lambda function with a version.',
    fix: ['Use the address that you will register, for example http://cart-v8:9080.'],
  },
  RP1051: {
    name: 'invalidManifest',
    title: 'invalid manifest',
    meaning: 'The file is not the manifest that an endpoint returns for GET /discover.',
    fix: ['Start the service, and pass its URL to --manifest instead.'],
  },
  RP1052: {
    name: 'noSuchDeployment',
    title: 'no such deployment',
    meaning: 'No registered deployment has this ID or address, or several have.',
    fix: ['Use the full ID of a registered deployment.'],
  },
  RP1055: {
    name: 'replayAtRegisteredAddress',
    title: 'replay at a registered address',
    meaning: 'Restate sends real calls to this address, so it is not a copy of the service.',
    fix: ['Start a copy of the service on another port, and use its address.'],
  },
  RP1056: {
    name: 'noSuchServiceOrHandler',
    title: 'no such service or handler',
    meaning: 'No service or handler with this name is registered, or has open calls.',
    fix: ['Use the name of a registered service or handler.'],
  },
  RP4035: {
    name: 'serviceCopyNotReadable',
    title: 'copy of the service not readable',
    meaning: 'This machine could not read the manifest of the copy of a service.',
    fix: ['Start the copy without identity keys, wait until it listens, and run the command again.'],
  },
  RP4036: {
    name: 'sdkNotTestedForReplays',
    title: 'SDK not tested for replays',
    meaning: 'It is not known whether this SDK executes steps during a replay, so no journal was sent to it.',
    fix: ['Use a tested SDK. Or cut the copy off from all real systems, and add --risk-executing-steps.'],
  },
  RP4030: {
    name: 'manifestNotReadable',
    title: 'manifest not readable',
    meaning:
      'The address is already registered, so Restate does not contact it. This machine could not read its manifest either.',
    fix: ['Register the code at a new address, or also pass a running copy with --manifest URL.'],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
