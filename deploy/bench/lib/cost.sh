# Sourced, after servers.sh, by the benchmarks that measure the servers' processor time for each access. The initiator is libiscsi.
# Wants $rounds, $seconds, $span, and the array workloads: name -> "PATTERN BLOCK DEPTH".

cc -O2 "$root/deploy/bench/lib/limit/load.c" -o "$work/load" -liscsi ||
  { echo "${0##*/}: can't build the initiator; apt-get install gcc libiscsi-dev" >&2; exit 1; }

declare -A url_of=()  # by volume: its URL, unless it is used through the server "one"
declare -A pids_of=() # by volume: the processes that serve it, unless that is all
way() { echo "${url_of[$1]:-$(url one "$1")}"; }
bench() { # bench URL PATTERN BLOCK DEPTH
  "$work/load" "$1" $((span << 20)) "$seconds" "$2" "$(numfmt --from=auto "${3%B}")" "$4"
}
fill() { await 60 bench "$(way "$1")" fill 1MiB 8; }
create() { "$sandrift" volume create "$1" --size "${span}MiB" --admin "$(admin)" "${@:2}" >/dev/null; }

start_limit() { # start_limit late|early|mirror|forward: the bare target in C, as a volume of that name
  [[ -x $work/limit ]] || cc -O2 -pthread "$root/deploy/bench/lib/limit/limit.c" -o "$work/limit"
  "$work/limit" "$work/$1.img" $((span << 20)) "$1" >"$work/$1.port" &
  pids+=($!) pids_of[$1]=$!
  await 10 test -s "$work/$1.port"
  url_of[$1]=iscsi://127.0.0.1:$(<"$work/$1.port")/iqn.2026-11.io.sandrift.bench:limit/0
}

start_former() { # start_former LAUNCHER: a server of an earlier version, with the volume "earlier"
  "$1" server --data-dir "$work/former" --portals 127.0.0.1:0 --admin-address 127.0.0.1:0 --access-open true \
    --admin-require-token false --zookeeper-embedded-port 0 >"$work/former.log" 2>&1 &
  pids+=($!) pids_of[earlier]=$!
  await 90 grep -q '^  data ' "$work/former.log"
  "$1" volume create earlier --size "${span}MiB" --admin "$(told former 'admin API')" >/dev/null
  url_of[earlier]=$(url former earlier)
}

thread_times() { # "thread nanoseconds kind" for the processes in $serving; the kind is compiler or other
  local pid thread name nanos kind
  for pid in ${serving:-${pids[*]}}; do
    for thread in /proc/"$pid"/task/*; do
      if read -r name <"$thread/comm" && read -r nanos _ <"$thread/schedstat"; then
        [[ $name == *Compiler* ]] && kind=compiler || kind=other
        echo "$thread $nanos $kind"
      fi
    done 2>/dev/null
  done
}

timed() { # timed URL PATTERN BLOCK DEPTH: "µs of the JIT compilers, µs of the other threads, accesses, accesses per second, p99 in µs"
  local result
  thread_times >"$work/before"
  result=$(bench "$@")
  thread_times | awk -v result="$result" 'NR == FNR {before[$1] = $2; next} {sum[$3] += ($2 - before[$1]) / 1000}
    END {printf "%d %d %s\n", sum["compiler"], sum["other"], result}' "$work/before" -
}

measure() { # measure FILE URL PATTERN BLOCK DEPTH: appends "µs of processor time per access, accesses per second, p99 in µs"
  timed "${@:2}" | awk '{print $2 / $3, $4, $5}' >>"$1"
}

warm_up() { # warm_up URL PATTERN BLOCK DEPTH: runs until the JVMs have optimized what it needs, for 40 s at most
  local second compiling accesses all=0
  [[ $(thread_times) == *compiler* ]] || return 0
  for ((second = 1; second <= 40; second++)); do
    read -r compiling _ accesses _ < <(seconds=1 timed "$@")
    all=$((all + accesses))
    # Code is optimized after 30,000 calls; long accesses make several.
    (((all < 50000 && second < 20) || compiling > 30000)) || break
  done
}

drop_cache() { # of the volumes' data
  sync -f "$work"
  find "$work" -type f \( -name 'extents-*' -o -name '*.img*' \) -exec dd if={} iflag=nocache count=0 status=none \;
}

refill() { # refill VOLUME...: the kernel caches a file in longer pieces after long accesses, so all get the same history
  local volume
  drop_cache
  for volume; do fill "$volume"; done
}

in_turn() { # in_turn WORKLOAD VOLUME...: the rounds of a workload, into $work/VOLUME.WORKLOAD; the first doesn't count
  local name=$1 pattern block depth round volume measured lead_in=scan
  read -r pattern block depth <<<"${workloads[$name]:?}"
  # While others had their turns, the volume's pages may have been written back or evicted.
  [[ $pattern != *write ]] || lead_in=fill
  for volume in "${@:2}"; do
    bench "$(way "$volume")" $lead_in 1MiB 8 >/dev/null
    serving=${pids_of[$volume]:-} warm_up "$(way "$volume")" "$pattern" "$block" "$depth"
  done
  refill "${@:2}"
  for ((round = -1; round < ${rounds:?}; round++)); do
    for volume in "${@:2}"; do
      measured=$work/$volume.$name
      ((round >= 0)) || measured=/dev/null
      bench "$(way "$volume")" $lead_in 1MiB 8 >/dev/null
      serving=${pids_of[$volume]:-} measure "$measured" "$(way "$volume")" "$pattern" "$block" "$depth"
    done
  done
}
ratio() { # ratio FILE FILE COLUMN: the median of the rounds' ratios, the second file's to the first one's
  paste -d' ' "$1" "$2" | awk -v c="$3" '{print $(c + 3) / $c}' | median
}
