# shellcheck shell=bash
# Sourced by servers.sh and debian.sh. Defines
#   await SECONDS COMMAND...   waits until the command succeeds; otherwise it shows the ends of the logs in $work, and exits
#   eventually COMMAND...      the same, but patient and sparing, as emulation needs it
#   expect SECONDS OUTPUT COMMAND...   waits until the command prints that; otherwise it shows what it printed, and exits

await_pause=0.1 # seconds from one try to the next

await() {
  local deadline=$((SECONDS + $1))
  until "${@:2}" >/dev/null 2>&1; do
    if ((SECONDS > deadline)); then
      tail -n 30 "${work:-}"/*.log >&2 || true
      echo "${0##*/}: no success within $1 s: ${*:2}" >&2
      exit 1
    fi
    sleep "$await_pause"
  done
}

eventually() { await_pause=5 await 1200 "$@"; }

expect() {
  local deadline=$((SECONDS + $1)) output
  until output=$("${@:3}" 2>&1 || true) && [[ $output == "$2" ]]; do
    ((SECONDS < deadline)) || { echo "${0##*/}: '${*:3}' gives '$output', and not '$2'" >&2; exit 1; }
    sleep 1
  done
}
