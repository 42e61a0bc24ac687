# Deploys a new version of a service: asks, registers, verifies, and removes the old deployment. The runner needs only the Admin API.
# Set RESTATE_AUTH_TOKEN as a masked CI/CD variable. The tarball of restate-preflight is committed to the repository.
stages: [start, gate, register, verify, remove]

variables:
  RESTATE_ADMIN_URL: https://restate.example.com:9070
  # Each version has its own address, at which the Restate nodes reach it.
  SERVICE_URL: http://cart-$CI_COMMIT_SHORT_SHA:9080

start:
  stage: start
  script:
    - ./start-service.sh

preflight:
  stage: gate
  image: node:26
  before_script: &install-plugins
    - if [ -f package-lock.json ]; then npm ci; fi
  script:
    - npx --yes --package ./restate-preflight-0.3.0.tgz restate-preflight can-i register "$SERVICE_URL" -o pretty -o json=answer.json
  artifacts:
    when: always
    paths: [answer.json]

register:
  stage: register
  image: node:26
  script:
    - npx --yes @restatedev/restate deployments register --yes "$SERVICE_URL"

# Exit code 1 rolls back. After any other failure, the release is still live. The old deployment stays in both cases.
verify:
  stage: verify
  image: node:26
  before_script: *install-plugins
  script:
    - |
      npx --yes --package ./restate-preflight-0.3.0.tgz restate-preflight verify "$SERVICE_URL" -o pretty -o json=verify.json -o junit=verify.xml -o sh=rollback.sh || {
        code=$?
        [ "$code" -ne 1 ] || npx --yes --package @restatedev/restate -- sh rollback.sh || :
        exit "$code"
      }
  artifacts:
    when: always
    paths: [verify.json, rollback.sh]
    reports:
      junit: verify.xml

# Afterwards, stop the endpoint of the old deployment.
remove:
  stage: remove
  image: node:26
  before_script: *install-plugins
  script:
    - |
      for id in $(node -p 'require("./verify.json").previous.join(" ")'); do
        npx --yes --package ./restate-preflight-0.3.0.tgz restate-preflight can-i remove deployment "$id" --wait 50m
        npx --yes @restatedev/restate deployments remove --yes "$id"
      done
