# Runs 100 seeds for every change, shrinks any failures, and uploads their reports.
name: splitbrain
on: [push, pull_request]

jobs:
  torture:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: npm ci
      - run: npx splitbrain torture --seeds 100 --budget 10m
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: store
          path: store
