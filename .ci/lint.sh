# shellcheck shell=bash
# The static checks of everything but the Java code.

install_linters() {
  # A linter's findings change with its version.
  from_conda actionlint actionlint=1.7.12
  from_conda helm kubernetes-helm=4.2.0
  from_conda mypy mypy=2.3.0
  from_conda ruff ruff=0.16.9
  npm ci --ignore-scripts --no-audit --no-fund
}

# Prints the project's files that match these tests of find, except the ones that are older than the checks.
new_scripts() { # TEST...
  find . \( -name .git -o -name target ! -path '*/src/*' -o -name node_modules -o -name sandrift-data \) -prune -o -type f \( "$@" \) -printf '%P\n' |
    { grep -vxFf .ci/unchecked-scripts.txt || true; } | LC_ALL=C sort
}

lint_python() {
  local tests=deploy/src/test/python file others=()
  ruff check --no-cache $tests
  ruff format --no-cache --diff $tests
  # shellcheck disable=SC2016 # $0 is awk's
  mapfile -t others < <(new_scripts -name '*.py' -o -perm -u+x -exec awk '{ exit $0 !~ /^#!.*python/ }' {} \; ! -empty | grep -v "^$tests/")
  for file in "${others[@]}"; do
    ruff check --no-cache --config $tests/ruff.toml "$file"
    ruff format --no-cache --config $tests/ruff.toml --diff "$file"
    [[ $file == */src/test/* ]] || MYPYPATH=deploy/bench mypy --strict --follow-imports=silent --cache-dir=/dev/null "$file"
  done
}

lint_javascript() {
  local sources=() findings
  npm run --silent lint
  mapfile -t sources < <(new_scripts -name '*.js' -o -name '*.mjs' | grep -v /src/test/)
  ((${#sources[@]})) || return 0
  # tsc also checks the older files that a new one imports, so their findings are dropped.
  findings=$(npx --no -- tsc --allowJs --checkJs --noEmit --strict --target es2022 --module es2022 \
    --moduleResolution bundler --pretty false "${sources[@]}" 2>&1) && return 0
  ! grep -v '^ ' <<<"$findings" | grep -vFf <(sed 's/$/(/' .ci/unchecked-scripts.txt) || return 1
}

lint() {
  install_linters
  shellcheck --check-sourced .ci/run .ci/explore
  actionlint .github/workflows/*.yml
  lint_python
  lint_javascript
  helm lint --strict --quiet deploy/kubernetes/csi/chart \
    --set 'addresses={https://192.0.2.11:8480},sidecars.registry=localhost,snapshots=true,groupSnapshots=true,changedBlocks=true'
}
