# Include from .gitlab-ci.yml, with a pipeline schedule. GitLab numbers parallel jobs itself (CI_NODE_INDEX, CI_NODE_TOTAL).
torture:
  stage: test
  image: node:20
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  parallel: 8
  script:
    - npm ci
    # Exit codes 0, 1 and 2 are verdicts, not errors. The merged campaign reports the overall verdict.
    - >-
      npx splitbrain torture --seed $CI_PIPELINE_ID --budget 30m --workers 2 --canary amnesia
      --shrink-budget 0 --store shards/$CI_NODE_INDEX || [ $? -le 2 ]
  artifacts:
    when: always
    paths:
      - shards

report:
  stage: deploy
  image: node:20
  needs: [torture]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  script:
    - npm ci
    # The cache keeps the blob.json of each earlier nightly run, for the trend. It is empty on the first run.
    - npx splitbrain merge shards/*/campaigns/* --out nightly --store past-runs || verdict=$?
    - mkdir -p past-runs/campaigns/$CI_PIPELINE_ID && cp nightly/blob.json past-runs/campaigns/$CI_PIPELINE_ID/
    - exit ${verdict:-0}
  cache:
    key: past-runs
    when: always
    paths:
      - past-runs
  artifacts:
    when: always
    paths:
      - nightly
    reports:
      junit: nightly/junit.xml
