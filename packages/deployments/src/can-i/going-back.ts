/** What `can-i register` answers if an earlier deployment is registered again by force. */
import { shortList } from '@restate-preflight/engine/parts'
import type { RegisterSituation } from './register-situation.ts'
import { type DeploymentRule, type Objection, rollback } from './ruling.ts'

/** Services that have moved to different deployments were released apart, so a rollback is not meant for all of them. */
export const undoesSeveralReleases = (situation: RegisterSituation): readonly Objection[] => {
  const { known } = situation
  const taken = takenServices(situation)
  if (known === undefined || new Set(taken.map(({ deployment }) => deployment)).size < 2) return []
  return [
    {
      reason: `this would undo several releases, because it takes ${takenText(situation)}`,
      consequence: `takes-back:${known.id}`,
      steps: [
        'To roll back one service, run its previous code at a new address, without the other services.',
      ],
    },
  ]
}

/** An earlier address may have been given other code since. */
export const notTheEarlierCode = (situation: RegisterSituation): readonly Objection[] => {
  const { known, question } = situation
  if (known === undefined || known.signsOfOtherCode.length === 0 || !question.accept.includes(rollback))
    return []
  if (takenServices(situation).length === 0) return []
  return [
    {
      reason: `this address no longer runs the code that was registered as ${known.id}`,
      details: [`Since then, ${shortList(known.signsOfOtherCode)}.`],
      consequence: `changed-code:${known.id}`,
      steps: ['Restore the previous code there, or run it at a new address.'],
    },
  ]
}

/** Names the services that a forced registration takes from other deployments. */
export const takenNotes = (situation: RegisterSituation): readonly string[] =>
  takenServices(situation).length === 0 ? [] : [`Takes ${takenText(situation)}.`]

/** The rules for `--accept rollback`. A rollback undoes all that the release has changed, so most objections are only shown. */
export const forRollback = (
  rules: readonly DeploymentRule<RegisterSituation>[],
): readonly DeploymentRule<RegisterSituation>[] =>
  rules.map((rule) =>
    stopsRollback.has(rule.name)
      ? rule
      : {
          ...rule,
          objections: (situation) =>
            rule
              .objections(situation)
              .map((one) => (staysOpen(one, situation) ? one : { ...one, consequence: rollback })),
        },
  )

const staysOpen = ({ consequence }: Objection, situation: RegisterSituation): boolean =>
  consequence?.startsWith('public:') === true ||
  (consequence?.startsWith('check:') === true && !goesBack(situation))

/** At a new or a fixed address, nothing shows that the code is earlier code, so the team's rules apply as for any release. */
const goesBack = (situation: RegisterSituation): boolean =>
  situation.known !== undefined && takenServices(situation).length > 0

const stopsRollback: ReadonlySet<string> = new Set([
  'registry-unread',
  'option-unsupported',
  'endpoint-unreachable',
  'restate-refuses',
  'rollback-has-no-effect',
  'undoes-several-releases',
  'not-the-earlier-code',
  'replay-fails',
  'change-ignored',
])

const takenServices = ({
  latest,
  known,
  manifest,
  outcome,
  question,
}: RegisterSituation): RegisterSituation['latest'] => {
  const { services = [] } = manifest ?? (outcome?.kind === 'known' ? outcome.registered : {})
  return question.force === true && (known !== undefined || question.accept.includes(rollback))
    ? latest.filter(
        ({ name, deployment }) => deployment !== known?.id && services.some((one) => one.name === name),
      )
    : []
}

const takenText = (situation: RegisterSituation): string =>
  shortList(
    [...Map.groupBy(takenServices(situation), ({ deployment }) => deployment)].map(
      ([id, own]) => `${shortList(own.map(({ name }) => name))} from ${id}`,
    ),
  )
