# Buildkite numbers parallel jobs itself (BUILDKITE_PARALLEL_JOB, BUILDKITE_PARALLEL_JOB_COUNT). `$$` defers
# interpolation from the pipeline upload to the job.
steps:
  - label: torture
    key: torture
    parallelism: 8
    # Exit codes 0, 1 and 2 are verdicts, not errors. The merged campaign reports the overall verdict.
    command: |
      npm ci
      npx splitbrain torture --seed $$BUILDKITE_BUILD_ID --budget 30m --workers 2 --canary amnesia --shrink-budget 0 --store shards/$$BUILDKITE_PARALLEL_JOB || [ $$? -le 2 ]
    artifact_paths: shards/**/*

  - label: report
    depends_on: torture
    allow_dependency_failure: true
    command: |
      npm ci
      buildkite-agent artifact download 'shards/**/*' .
      npx splitbrain merge shards/*/campaigns/* --out nightly
    artifact_paths: nightly/**/*
