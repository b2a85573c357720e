# Sourced by the benchmarks that start servers of their own, each a process, on loopback, and need jq. Defines
#   start ID MORE...        starts a server and waits until it serves, with its portal at any port unless MORE has --portals;
#                           the first one, which must be "one", has ZooKeeper inside. As in a real cluster, its data are on two
#                           added disks (unless the script sets disks=0), and servers use TLS between them
#   stop                    stops all servers, the last one first
#   seed COUNT REPLICAS one ID...        stops them, and adds empty volumes vol-00001... until there are COUNT
#   admin, api, url SERVER VOLUME        where the first server's admin API is, and a volume through a server's portal
#   create_volumes LAST [FIRST]          creates the volumes v1, v2, ... of 1 GiB each, with $PARTITIONS partitions if that is set; needs curl
#   use_volumes FIRST LAST MIB leave|stay|verify writes 4 KiB in each of their first MiBs; see UseVolumes.java
#   median, column FILE N   of the numbers on standard input; of a file's column
# and what waiting.sh does. It ends all servers, and leaves nothing behind, when the script ends. Wants $sandrift and $directory.

command -v jq >/dev/null || { echo "${0##*/}: jq is missing; apt-get install jq" >&2; exit 1; }
"$sandrift" --version >/dev/null # builds it if need be, before anything is timed

ended() { # whether the process ends within 20 s
  local left=200
  while kill -0 "$1" 2>/dev/null; do
    ((left-- > 0)) || return 1
    sleep 0.1
  done
}

work=$(mktemp -d "$directory/sandrift-bench.XXXXXX")
pids=() endings=() # processes to end, and functions to call before
declare -A server_pids=() # by id
finish() {
  local ending pid
  for ending in "${endings[@]}"; do
    $ending >/dev/null 2>&1 || true
  done
  for pid in "${pids[@]}"; do
    kill "$pid" 2>/dev/null && ended "$pid" || kill -9 "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
  done
  rm -rf "$work"
}
trap finish EXIT

# shellcheck source=deploy/bench/lib/waiting.sh
. "${BASH_SOURCE[0]%/*}/waiting.sh"
. "${BASH_SOURCE[0]%/*}/tls.sh"
use_tls
zookeeper=127.0.0.1:$((20000 + RANDOM % 20000))
start() {
  local ensemble=(--zookeeper-embedded-port "${zookeeper#*:}")
  [[ $1 == one ]] || ensemble=(--zookeeper-connect "$zookeeper" --zookeeper-scheme digest --zookeeper-user sandrift
    --zookeeper-password-file "$work/one/zookeeper-password")
  [[ " $* " == *' --portals '* ]] || set -- "$@" --portals 127.0.0.1:0
  [[ " $* " == *' --admin-address '* ]] || set -- "$@" --admin-address 127.0.0.1:0
  "$sandrift" server --server-id "$1" --data-dir "$work/$1" --store-disks "$work/$1/disks" \
    --access-open true --admin-require-token false "${ensemble[@]}" "${@:2}" >"$work/$1.log" 2>&1 &
  # shellcheck disable=SC2034 # for crashes.sh
  pids+=($!) server_pids[$1]=$!
  await 90 grep -q '^  data ' "$work/$1.log"
  [[ ${disks:-2} == 0 || -d $work/$1/disks ]] || add_disks "$1"
}
add_disks() {
  local at=(--admin "$(told "$1" 'admin API')") paths
  mapfile -t paths < <(seq -f "$work/$1/disks/d%g" "${disks:-2}")
  mkdir -p "${paths[@]}"
  "$sandrift" disk add "${paths[@]}" --directory "${at[@]}" >/dev/null
  "$sandrift" disk drain "$1:data-dir" "${at[@]}" >/dev/null
}
stop() {
  while ((${#pids[@]})); do
    kill "${pids[-1]}" && wait "${pids[-1]}" || true
    unset 'pids[-1]'
  done
}
seed() {
  local library=${BASH_SOURCE[0]%/*} seeded=("${@:3}") server
  stop
  java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms512m -cp "$library/../../target/sandrift/lib/*" \
    -Dlogback.configurationFile=sandrift-logging.xml -Dsandrift.log=ERROR \
    "$library/SeedVolumes.java" "$1" "$2" "${seeded[@]/#/$work/}"
  for server in "${seeded[@]}"; do rm -f "$work/$server.log"; done
}
told() { sed -n "s#^  $2 *\(http://\)\{0,1\}\([0-9.:]*\).*#\2#p" "$work/$1.log" | head -1; }
admin() { told one 'admin API'; }
api() { echo "http://$(admin)"; }
url() { echo "iscsi://$(told "$1" portals)/iqn.2026-11.io.sandrift:$2/0"; }

create_volumes() {
  local number volumes
  (($1 >= ${2:-1})) || return 0
  volumes=$(api)/v1/volumes
  for number in $(seq "${2:-1}" "$1"); do
    printf 'next\nurl = %s\nfail\noutput = /dev/null\nheader = "Content-Type: application/json"\n' "$volumes"
    printf 'data = {"name":"v%d","sizeBytes":1073741824%s}\n' "$number" "${PARTITIONS:+,\"partitions\":$PARTITIONS}"
  done | tail -n +2 | curl -sS --no-progress-meter --fail-early --parallel --parallel-max 8 --config -
}

use_volumes() {
  java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "${BASH_SOURCE[0]%/*}/../../target/sandrift/lib/*" \
    -Dlogback.configurationFile=sandrift-logging.xml -Dsandrift.log=ERROR \
    "${BASH_SOURCE[0]%/*}/UseVolumes.java" "$(told one portals)" "$@"
}

median() { sort -n | awk '{v[NR]=$1} END {print NR % 2 ? v[(NR+1)/2] : (v[NR/2]+v[NR/2+1])/2}'; }
column() { cut -d' ' -f"$2" "$1" | median; }
