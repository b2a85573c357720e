# shellcheck shell=bash disable=SC2154
# Sourced after guests.sh by the scripts whose guests are hosts. Their cluster runs natively, in network namespaces
# on the guests' switch: the servers a and b, with default timeouts, and a ZooKeeper beside them that is never lost. Defines
#   isolate ARGUMENT...            starts the script again in namespaces of its own, and makes $work. All ends with the script.
#   form_cluster                   with the group portal $portal
#   plug_in NAME ADDRESS           makes a network namespace on the switch
#   at SERVER ARGUMENT...          runs sandrift there
#   api PATH [BODY [OPTION...]]    asks a server that runs
#   server_of VOLUME ADDRESS       where the session from this address is
#   move VOLUME ADDRESS SERVER     moves that session, unless it is there
#   lose SERVER KILL|STOP          kills or hangs it; bring_back ends that, and waits for all copies
# Wants $root, $cache, $hold, and $logs, which may be empty. SANDRIFT and SANDRIFT_LIB name another build than this tree's.

sandrift=${SANDRIFT:-$root/deploy/bin/sandrift}
portal=192.0.2.100 await_pause=2 lost='' loss=''
declare -A address=([a]=192.0.2.11 [b]=192.0.2.12) other=([a]=b [b]=a)

isolate() {
  (($$ == 1)) || outer_pid=$$ exec unshare --net --mount --pid --fork --mount-proc --kill-child=TERM "$0" "$@"
  mount -t tmpfs run /run
  mount --mkdir -t tmpfs -o mode=755 java /tmp/hsperfdata_root # Java names these files by process id, and those repeat here.
  work=$(mktemp -d "$cache/run.XXXXXX")
  trap 'finish $? "$BASH_COMMAND"' EXIT
  trap 'exit 130' INT TERM
}

finish() {
  local name
  report_failure "$1" "$2" "$outer_pid"
  [[ -z $logs ]] || { mkdir -p "$logs"; (cd "$work" && cp ./*.log "$logs") || true; }
  cut_power "${!number[@]}"
  for name in $(ip netns list | cut -d' ' -f1); do signal "$name" KILL; done
  umount --quiet --lazy "$work/lower" || true
  rm -rf --one-file-system "$work"
}

# ---- The cluster

at() { ip netns exec "$1" "$sandrift" "${@:2}"; }

plug_in() {
  ip netns add "$1"
  ip link add "to-$1" up master switch type veth peer name eth0 netns "$1"
  ip -n "$1" -batch - <<<"address add $2/24 dev eth0"$'\nlink set eth0 up\nlink set lo up'
}

start_server() {
  SANDRIFT_JAVA_OPTS=-XX:TieredStopAtLevel=1 setsid --fork ip netns exec "$1" "$sandrift" server --server-id "$1" --data-dir "$work/$1" \
    --admin-require-token false --zookeeper-insecure --peer-insecure \
    --zookeeper-connect "$host:2181" --peer-address "${address[$1]}:3261" --portals "${address[$1]}:3260" --portals-group $portal:3260 &>>"$work/$1.log"
}

form_cluster() {
  local server
  setsid --fork java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "${SANDRIFT_LIB:-$root/deploy/target/sandrift/lib}/*" \
    -Dzookeeper.admin.enableServer=false -Dlogback.configurationFile=sandrift-logging.xml -Dsandrift.log=ERROR \
    org.apache.zookeeper.server.ZooKeeperServerMain 2181 "$work/zookeeper" 2000 &>"$work/zookeeper.log"
  for server in a b; do
    plug_in $server "${address[$server]}"
    start_server $server
  done
  await 600 holds cluster '.health == "ok" and (.servers | length) == 2'
}

api() { ip netns exec "${other[${lost:-b}]}" curl -sS --fail-with-body -m 60 --noproxy '*' ${2:+--json "$2"} "${@:3}" "http://127.0.0.1:8480/v1/$1"; }
create_volume() { api volumes "{\"name\": \"$1\", \"sizeBytes\": $((64 << 20)), \"partitions\": 4${2:+, $2}}" >/dev/null; } # NAME [FIELDS]
holds() { api "$1" | jq -e "$2" >/dev/null; } # PATH FILTER
is_healthy() { holds cluster '.health == "ok"' && holds volumes 'all(.volumes[]; .redundancy.state == "whole")'; }

session_of() { api "sessions?volume=$1" | jq -e --arg from "$2" 'first(.sessions[] | select(.address | split(":")[0] == $from))'; }
server_of() { session_of "$1" "$2" | jq -er .server; }
is_at() { [[ $(server_of "$1" "$2") == "$3" ]]; }
move() {
  is_at "$@" || api "sessions/$(session_of "$1" "$2" | jq -r .id)/move" "{\"to\": \"$3\"}" >/dev/null
  await 60 is_at "$@"
}

signal() { ip netns pids "$1" 2>/dev/null | xargs -r kill "-$2" 2>/dev/null || true; }
lose() {
  lost=$1 loss=$2
  signal "$1" "$2"
}
bring_back() {
  if [[ $loss == STOP ]]; then signal "$lost" CONT; else start_server "$lost"; fi
  lost=''
  await 300 is_healthy
}
