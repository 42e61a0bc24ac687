// Needs aws4fetch, and AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY with the permissions s3:GetObject and s3:ListBucket.
import { defineCheck, defineFact, definePlugin, PreflightError } from 'restate-preflight'
import { AwsClient } from 'aws4fetch'

/** When Restate last uploaded a snapshot of a partition, in milliseconds; 0 if it never did. */
const snapshots = defineFact(
  'acme.snapshots',
  async ({ http, options, subject: partition }) => {
    const { AWS_ACCESS_KEY_ID = '', AWS_SECRET_ACCESS_KEY = '', AWS_SESSION_TOKEN = '' } = process.env
    const client = new AwsClient({
      accessKeyId: AWS_ACCESS_KEY_ID,
      secretAccessKey: AWS_SECRET_ACCESS_KEY,
      sessionToken: AWS_SESSION_TOKEN,
      service: 's3',
    })
    const url = `${options.url}/${partition}/latest.json`
    const signed = await client.sign(url, { method: 'HEAD' })
    const { status, headers } = await http.head(url, { headers: Object.fromEntries(signed.headers) })
    if (status === 404) return 0
    if (status !== 200) throw new PreflightError('RP5008', `${url}: status ${status}`)
    return Date.parse(headers['last-modified'] ?? '')
  },
  { per: 'partition', options: { url: 'https://s3.eu-central-1.amazonaws.com/bucket/prefix' } },
)

const snapshotIsRecent = defineCheck({
  id: 'acme/snapshot-is-recent',
  should: 'the bucket contains a recent snapshot',
  severity: 'high',
  facts: { snapshots },
  options: { maxAgeHours: 24 },
  run({ facts, now, options, report }) {
    const ageMs = Date.parse(now) - Math.max(...facts.snapshots.values())
    if (ageMs > options.maxAgeHours * 3_600_000)
      report(`The bucket has no snapshot from the last ${options.maxAgeHours} hours`, {
        impact: 'Logs are not trimmed, and new nodes take longer to start.',
        fix: 'Check the logs of the leaders, then run `restatectl snapshots create`.',
      })
  },
})

export default definePlugin('acme', [snapshotIsRecent])
