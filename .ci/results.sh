# shellcheck shell=bash
# Records what has passed on a commit, so that a whole run can be made in pieces. The records are in
# git's own directory, where "mvn clean" leaves them. A level is the gate, a suite, or explore.

# Prints nothing if files differ from the commit, because a result would then say nothing about it.
results_directory() {
  [[ -e .git && -z $(git status --porcelain 2>&1) ]] || return 0
  echo "$(git rev-parse --git-common-dir)/sandrift-results/$(git rev-parse HEAD)"
}

results=$(results_directory)

record_result() { # LEVEL passed|failed SECONDS
  if [[ $results && $results == "$(results_directory)" ]]; then
    mkdir -p "$results"
    echo "$2 after $3 s, at $(date -u '+%F %R') UTC" >"$results/$1"
  fi
}

forget_result() { # LEVEL
  [[ ! $results ]] || rm -f "$results/$1"
}

has_passed() { # LEVEL
  [[ $results ]] && grep -qs '^passed' "$results/$1"
}

has_failed() { # LEVEL
  [[ $results ]] && grep -qs '^failed' "$results/$1"
}

# Fails unless all these levels have passed.
print_results() { # LEVEL...
  local level status=0
  if [[ ! $results ]]; then
    echo "results are recorded only for a commit without further changes; see git status"
    return 1
  fi
  echo "The results for commit $(git rev-parse --short HEAD):"
  for level; do
    printf '  %-14s%s\n' "$level" "$(cat "$results/$level" 2>/dev/null || echo 'has not run')"
    has_passed "$level" || status=1
  done
  return "$status"
}
