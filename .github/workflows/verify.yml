name: verify

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  # A change runs the gate. The nightly run, and one that is started by hand, add every suite and fresh seeds.
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      levels: ${{ steps.list.outputs.levels }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: |
          levels=gate
          if [[ $GITHUB_EVENT_NAME == schedule || $GITHUB_EVENT_NAME == workflow_dispatch ]]; then
            levels="gate $(.ci/run suites | xargs) explore"
          fi
          echo "levels=$(jq -Rc 'split(" ")' <<<"$levels")" >>"$GITHUB_OUTPUT"

  test:
    needs: plan
    name: ${{ matrix.level }}
    strategy:
      fail-fast: false
      matrix:
        level: ${{ fromJSON(needs.plan.outputs.levels) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The scripts install Debian's packages. The suites need root, loop devices, FUSE and network namespaces.
    container:
      image: debian:12
      options: --privileged --init --shm-size 4g
      volumes:
        - /dev:/dev
        - /tmp
    steps:
      - name: Install the JDK, Maven and git
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git maven openjdk-17-jdk-headless
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the suite "upgrade" builds the previous release
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      # With micromamba, the scripts install SeaweedFS, MinIO and the linters.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
      - if: matrix.level != 'explore'
        run: .ci/run ${{ matrix.level }}
      - if: matrix.level == 'explore'
        run: .ci/explore 30m
      - if: matrix.level == 'platforms'
        uses: actions/upload-artifact@v4
        with:
          name: packages
          path: |
            deploy/target/sandrift-*.tar.gz
            deploy/target/sandrift_*.deb
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ matrix.level }}
          path: |
            */target/*-reports/
            */*/target/*-reports/
            target/ci/

  # The suite "platforms" has Debian's docker-compose read the file; this is the one that most people have.
  compose:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
      - run: docker compose -f deploy/compose/compose.yaml config -q
