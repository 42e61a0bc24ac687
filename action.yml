name: restate-preflight
description: Checks a Restate cluster before a deployment and a service after it, and fails the job if something breaks.
author: restate-preflight

inputs:
  addresses:
    description: Fabric address of any node, for example http://10.0.0.1:5122. Separate several by commas.
    default: ''
  admin-url:
    description: URL of the Admin API, for example https://restate.example.com:9070. It is enough for services.
    default: ''
  admin-token:
    description: Bearer token for the Admin API. Pass a secret.
    default: ''
  environment:
    description: Environment of Restate's CLI on the runner, whose Admin API and token to use.
    default: ''
  proxy:
    description: URL of a forward proxy for the Admin API, or env to follow HTTPS_PROXY, HTTP_PROXY and NO_PROXY.
    default: ''
  register:
    description: Instead of running checks, ask whether the service deployment at this URL or ARN can be registered.
    default: ''
  manifest:
    description: Instead of running checks, ask whether the code that runs at this URL, or has this manifest file, can be registered.
    default: ''
  accept:
    description: Consequences of the registration to accept, for example public:Cart, separated by commas.
    default: ''
  extra-headers:
    description: Headers that Restate sends to the endpoint, one NAME=VALUE on each line.
    default: ''
  use-http1:
    description: Whether the endpoint only supports HTTP/1.1.
    default: 'false'
  assume-role-arn:
    description: Role with which Restate calls the Lambda function.
    default: ''
  used-within:
    description: Protect the callers that have called within this time, for example 1h.
    default: ''
  gcp-id-token:
    description: Whether Restate sends a Google ID token to the endpoint.
    default: 'false'
  gcp-audience:
    description: Audience of the Google ID token.
    default: ''
  gcp-impersonate-service-account:
    description: Service account that the Google ID token is for.
    default: ''
  tunnel-name:
    description: Tunnel through which Restate Cloud reaches the endpoint.
    default: ''
  metadata:
    description: Metadata of the deployment, one NAME=VALUE on each line.
    default: ''
  breaking:
    description: Whether the registration will use --breaking.
    default: 'false'
  force:
    description: Whether the registration will use --force.
    default: 'false'
  replay-on:
    description: URL of a copy of the service, on which the open calls are replayed. With register, only those that are pinned to its address.
    default: ''
  risk-executing-steps:
    description: Whether to replay on an SDK that is not tested, which may execute steps.
    default: 'false'
  verify:
    description: Instead of running checks, watch the calls of the deployment with this ID, URL, ARN or service, and compare them with the one before.
    default: ''
  since:
    description: With verify, the time at which the rollout began, or a duration before now.
    default: ''
  overlap:
    description: With verify, how long old code may still answer, for example 30s. Its calls cannot pass the release.
    default: ''
  for:
    description: How long to watch the calls at most, for example 5m.
    default: ''
  min-calls:
    description: Number of calls that must have ended on the deployment.
    default: ''
  smoke-test:
    description: With verify, a bash script that calls the new code. It runs after the overlap, and must succeed.
    default: ''
  remove:
    description: Instead of running checks, ask whether the deployment with this ID, URL or ARN can be removed.
    default: ''
  wait:
    description: How long to wait until the gate passes, or the deployment can be registered or removed, for example 5m. With verify, how long to wait for its registration.
    default: ''
  gate:
    description: Instead of check, run gate with this profile, for example pre-deploy.
    default: ''
  profile:
    description: Built-in or configured profile, for example pre-deploy.
    default: ''
  select:
    description: Run only these checks (ID, glob, plugin or tag:NAME), separated by commas.
    default: ''
  skip:
    description: Skip these checks, separated by commas.
    default: ''
  service:
    description: With pre-deploy, the services that you release, separated by commas. Findings of custom checks about other services only warn.
    default: ''
  fail-on:
    description: Lowest severity that fails the gate (low, medium, high, critical or never).
    default: ''
  fail-on-unknown:
    description: Unknown checks that make the result inconclusive (required, any or never).
    default: ''
  timeout:
    description: Timeout for the whole run, for example 2m.
    default: ''
  config:
    description: Configuration file. The default is the nearest one.
    default: ''
  waivers:
    description: Waiver file.
    default: ''
  sarif:
    description: Write a SARIF file to this path, for github/codeql-action/upload-sarif.
    default: ''
  from:
    description: Check this saved snapshot or capture instead of a cluster.
    default: ''
  tls-ca:
    description: PEM file with the trusted CA certificates.
    default: ''
  tls-cert:
    description: PEM file with the client certificate.
    default: ''
  tls-key:
    description: PEM file with the private key of the client certificate.
    default: ''
  version:
    description: Version of the npm package restate-preflight, or path of a packed file. By default, the action builds the command from its own source.
    default: ''
  fail:
    description: Whether to fail the job if the gate fails. If false, only the outputs are set.
    default: 'true'

outputs:
  verdict:
    description: ok, degraded, failing or inconclusive. With replay-on alone, fits, does-not-fit or unknown. Empty if nothing was checked.
    value: ${{ steps.check.outputs.verdict }}
  grade:
    description: A to F. Empty if there is no grade.
    value: ${{ steps.check.outputs.grade }}
  coverage:
    description: Share of the applicable checks that could run, from 0 to 1.
    value: ${{ steps.check.outputs.coverage }}
  answer:
    description: With register, manifest or remove, yes, no, not-now or unknown. Empty otherwise.
    value: ${{ steps.check.outputs.answer }}
  result:
    description: With verify, passed, failed or inconclusive. Empty otherwise.
    value: ${{ steps.check.outputs.result }}
  previous:
    description: With verify, the ID of the deployment that was replaced. Empty if there is none, or more than one.
    value: ${{ steps.check.outputs.previous }}
  rollback:
    description: With verify, the path of a shell script that undoes the release. Run it if exit-code is 1. After a pass or an error, the script does nothing.
    value: ${{ steps.check.outputs.rollback }}
  exit-code:
    description: 0 passed or yes, 1 failed, 2 invalid usage, 3 inconclusive or unknown, 4 not now, 5 no, 130 or 143 interrupted.
    value: ${{ steps.check.outputs.exit-code }}
  report:
    description: Path of the JSON report. Empty if there is none.
    value: ${{ steps.check.outputs.report }}

# Inputs reach the scripts through the environment only: in a script text they would be run as code.
runs:
  using: composite
  steps:
    - id: install
      shell: bash
      env:
        ACTION_FOLDER: ${{ github.action_path }}
        INPUT_VERSION: ${{ inputs.version }}
      run: |
        if ! type node npm > /dev/null 2>&1; then
          echo "::error title=restate-preflight::This action needs node and npm. Run actions/setup-node before it."
          exit 2
        fi
        log=$RUNNER_TEMP/restate-preflight-install.log
        node "$ACTION_FOLDER/action/install.mjs" 2>&1 | tee "$log" || {
          code=$?
          grep -q 'libatomic\.so' "$log" || exit "$code"
          echo "::error title=restate-preflight::Node.js 26 needs libatomic.so.1, which this runner lacks. Add the package libatomic1 (Debian, Ubuntu) or libatomic (RHEL) to its image, or run 'sudo apt-get update && sudo apt-get install -y libatomic1' in an earlier step."
          exit 2
        }
    - id: check
      shell: bash
      env:
        ACTION_FOLDER: ${{ github.action_path }}
        PREFLIGHT: ${{ steps.install.outputs.folder }}
        INPUT_ADDRESSES: ${{ inputs.addresses }}
        INPUT_ADMIN_URL: ${{ inputs.admin-url }}
        INPUT_ADMIN_TOKEN: ${{ inputs.admin-token }}
        INPUT_ENVIRONMENT: ${{ inputs.environment }}
        INPUT_PROXY: ${{ inputs.proxy }}
        INPUT_REGISTER: ${{ inputs.register }}
        INPUT_MANIFEST: ${{ inputs.manifest }}
        INPUT_ACCEPT: ${{ inputs.accept }}
        INPUT_EXTRA_HEADERS: ${{ inputs.extra-headers }}
        INPUT_USE_HTTP1: ${{ inputs.use-http1 }}
        INPUT_ASSUME_ROLE_ARN: ${{ inputs.assume-role-arn }}
        INPUT_USED_WITHIN: ${{ inputs.used-within }}
        INPUT_GCP_ID_TOKEN: ${{ inputs.gcp-id-token }}
        INPUT_GCP_AUDIENCE: ${{ inputs.gcp-audience }}
        INPUT_GCP_IMPERSONATE_SERVICE_ACCOUNT: ${{ inputs.gcp-impersonate-service-account }}
        INPUT_TUNNEL_NAME: ${{ inputs.tunnel-name }}
        INPUT_METADATA: ${{ inputs.metadata }}
        INPUT_BREAKING: ${{ inputs.breaking }}
        INPUT_FORCE: ${{ inputs.force }}
        INPUT_REPLAY_ON: ${{ inputs.replay-on }}
        INPUT_RISK_EXECUTING_STEPS: ${{ inputs.risk-executing-steps }}
        INPUT_VERIFY: ${{ inputs.verify }}
        INPUT_SINCE: ${{ inputs.since }}
        INPUT_OVERLAP: ${{ inputs.overlap }}
        INPUT_FOR: ${{ inputs.for }}
        INPUT_MIN_CALLS: ${{ inputs.min-calls }}
        INPUT_SMOKE_TEST: ${{ inputs.smoke-test }}
        INPUT_REMOVE: ${{ inputs.remove }}
        INPUT_WAIT: ${{ inputs.wait }}
        INPUT_GATE: ${{ inputs.gate }}
        INPUT_PROFILE: ${{ inputs.profile }}
        INPUT_SELECT: ${{ inputs.select }}
        INPUT_SKIP: ${{ inputs.skip }}
        INPUT_SERVICE: ${{ inputs.service }}
        INPUT_FAIL_ON: ${{ inputs.fail-on }}
        INPUT_FAIL_ON_UNKNOWN: ${{ inputs.fail-on-unknown }}
        INPUT_TIMEOUT: ${{ inputs.timeout }}
        INPUT_CONFIG: ${{ inputs.config }}
        INPUT_WAIVERS: ${{ inputs.waivers }}
        INPUT_SARIF: ${{ inputs.sarif }}
        INPUT_FROM: ${{ inputs.from }}
        INPUT_TLS_CA: ${{ inputs.tls-ca }}
        INPUT_TLS_CERT: ${{ inputs.tls-cert }}
        INPUT_TLS_KEY: ${{ inputs.tls-key }}
      run: node "$ACTION_FOLDER/action/check.mjs"
    - id: gate
      shell: bash
      env:
        EXIT_CODE: ${{ steps.check.outputs.exit-code }}
        INPUT_FAIL: ${{ inputs.fail }}
      run: if [ "$INPUT_FAIL" != "false" ]; then exit "$EXIT_CODE"; fi

branding:
  icon: shield
  color: blue
