import { definePlugin } from '@restate-preflight/core'
import { callsStart } from './checks/calls-start/calls-start.ts'
import { callsSucceed } from './checks/calls-succeed/calls-succeed.ts'
import { deploymentsAnswer } from './checks/deployments-answer/deployments-answer.ts'
import { deploymentsRegistered } from './checks/deployments-registered/deployments-registered.ts'
import { handlersExist } from './checks/handlers-exist/handlers-exist.ts'
import { noDeadlocks } from './checks/no-deadlocks/no-deadlocks.ts'
import { oneLatestDeployment } from './checks/one-latest-deployment/one-latest-deployment.ts'
import { oneRegistry } from './checks/one-registry/one-registry.ts'
import { operatorReady } from './checks/operator-ready/operator-ready.ts'
import { protocolSupported } from './checks/protocol-supported/protocol-supported.ts'
import { servicesKept } from './checks/services-kept/services-kept.ts'
import { subscriptionsDeliver } from './checks/subscriptions-deliver/subscriptions-deliver.ts'
import { subscriptionsUnique } from './checks/subscriptions-unique/subscriptions-unique.ts'

/** Whether calls to the registered services complete, according to Restate itself. */
export default definePlugin(
  'services',
  [
    oneRegistry,
    oneLatestDeployment,
    deploymentsAnswer,
    deploymentsRegistered,
    operatorReady,
    protocolSupported,
    handlersExist,
    callsSucceed,
    callsStart,
    noDeadlocks,
    subscriptionsDeliver,
    subscriptionsUnique,
    servicesKept,
  ],
  { name: '@restate-preflight/plugin-services', version: '0.3.0' },
)
