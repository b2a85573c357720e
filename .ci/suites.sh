# shellcheck shell=bash
# Reads suites.txt: which suites there are, their classes, and which of them a change concerns.

suite_names() {
  awk '/^[a-z]/ && !seen[$1]++ { print $1 }' .ci/suites.txt
}

is_suite() { # NAME
  grep -qxF -- "$1" <(suite_names)
}

suite_values() { # SUITE KEY
  awk -v suite="$1" -v key="$2" '$1 == suite && $2 == key { for (i = 3; i <= NF; i++) print $i }' .ci/suites.txt
}

# Passes on the paths that match one of a suite's patterns, shortened as in suites.txt.
paths_of() { # SUITE KEY <PATHS
  sed -E 's,.*/src/(main|test)/(java|resources)/io/sandrift/,,' | { grep -Ef <(suite_values "$1" "$2" | sed 's/^/^/') || true; }
}

# Prints the full names, since classes in different packages may share a name.
suite_classes() { # SUITE
  find . -name node_modules -prune -o -path '*/src/test/java/*' \( -name '*Test.java' -o -name '*IT.java' \) -print |
    paths_of "$1" tests | sed 's,^,io/sandrift/,; s,\.java$,,; s,/,.,g' | LC_ALL=C sort
}

suites_concerned_by() { # <PATHS
  local path suite is_named
  while read -r path; do
    is_named=
    for suite in $(suite_names); do
      if [[ $(paths_of "$suite" tests <<<"$path") ]] ||
        [[ $path != */src/test/java/* && $(paths_of "$suite" sources <<<"$path") ]]; then
        echo "$suite"
        is_named=1
      fi
    done
    if [[ ! $is_named && $path =~ (^|/)(src/|\.mvn/|pom\.xml$) ]]; then
      suite_names
      cat >/dev/null
    fi
  done | LC_ALL=C sort -u
}

default_base() {
  git rev-parse --verify --quiet origin/main || git log --walk-reflogs --format=%H HEAD | tail -n 1
}

# Prints the files that differ from where this branch has left REVISION, committed or not.
changed_files() { # REVISION
  git diff --name-only --no-renames --merge-base "$1" && git ls-files --others --exclude-standard
}
