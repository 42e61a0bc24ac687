# Checks the cluster before a deployment. The runner must be able to reach the fabric ports of the nodes.
# The tarball of restate-preflight is committed to the repository of the pipeline.
stages: [gate, deploy]

preflight:
  stage: gate
  image: node:26
  variables:
    RESTATE_PREFLIGHT_ADDRESS: http://restate.internal:5122
  before_script:
    - if [ -f package-lock.json ]; then npm ci; fi # installs your plugins
  script:
    - npx --yes --package ./restate-preflight-0.3.0.tgz restate-preflight gate pre-deploy -o pretty -o json=report.json -o junit=preflight.xml
  artifacts:
    when: always
    paths: [report.json]
    reports:
      junit: preflight.xml

deploy:
  stage: deploy
  needs: [preflight]
  script:
    - ./deploy.sh
