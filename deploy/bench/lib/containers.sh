# Sourced by proofs/compose and proofs/servers-in-kubernetes, which run a release's image from the manual's text. Defines
#   unpack_release               unpacks the tar.gz into $cache/unpacked
#   make_zookeeper_image         writes a stand-in for the image zookeeper:3.9 to $cache/zookeeper.tar
#   typed PAGE TEXT [SED]        runs the page's first block of commands with that text, after the sed script has filled in its placeholders
#   health                       prints the cluster's health, and how many servers take sessions
#   $writer_script               a host's endless writes, as a shell script that takes a disk and the directory $told
#   prepare_writer               makes that directory
#   verify WHAT                  has the writer compare the whole disk with what it wrote, and prints an "ok" line
# Wants $release, $cache, and builder and export_image from k8s/images.sh.

# shellcheck source=deploy/bench/lib/manual.sh
. "${BASH_SOURCE[0]%/*}/manual.sh"

fail() { echo "${0##*/}: $1" >&2; exit 1; }

unpack_release() {
  rm -rf "$cache/unpacked"
  mkdir -p "$cache/unpacked"
  tar -xzf "$release"/sandrift-*.tar.gz -C "$cache/unpacked" --strip-components 1
}

add_programs() { # DIRECTORY PROGRAM...: this machine's, with their libraries
  local program library
  for program in "${@:2}"; do
    install -D "$(type -P "$program")" "$1/bin/$program"
    for library in $(ldd "$1/bin/$program" | grep -o '/[^ ]*'); do install -D "$library" "$1$library"; done
  done
}

build_image() { # NAME FILE CONFIG_OPTION...: moves $cache/context into an image, whose files keep their owners
  local container
  tar -cf "$cache/layer" -C "$cache/context" .
  container=$(builder from scratch)
  builder add -q "$container" "$cache/layer" / >/dev/null
  builder config "${@:3}" "$container"
  builder commit -q --rm "$container" "$1" >/dev/null
  export_image "$1" "$2"
  rm -r "$cache"/{context,layer}
}

# No registry is asked. The stand-in has the release's Java and ZooKeeper jars, and Debian's zkServer.sh. Its user, directories,
# variables and default heap are those of the official image, and its entry point also writes the file myid.
make_zookeeper_image() (
  local context=$cache/context image layer
  image=$(echo "$release"/sandrift-*-image.tar)
  [[ $image -nt $cache/zookeeper.tar || ${BASH_SOURCE[0]} -nt $cache/zookeeper.tar ]] || return 0
  rm -rf "$context"
  mkdir -p "$context"/{conf,data,datalog,logs,zookeeper/lib}
  for layer in $(tar -xOf "$image" manifest.json | jq -r '.[0].Layers[]'); do
    tar -xOf "$image" "$layer" | tar -xz --warning=no-unknown-keyword -C "$context"
  done
  mv "$context"/app/libs/{zookeeper,netty,slf4j,logback,metrics-core,commons-io,snappy}-*.jar "$context/zookeeper/lib"
  rm -r "${context:?}"/{app,usr/bin/*}
  add_programs "$context" bash cat dirname grep install mkdir sed
  install /usr/bin/env "$context/usr/bin"
  install -D -t "$context/zookeeper/bin" /usr/share/zookeeper/bin/zkServer.sh
  cat >"$context/zookeeper/bin/zkEnv.sh" <<'END'
JAVA=/opt/java/bin/java ZOOCFG=/conf/zoo.cfg CLASSPATH='/conf:/zookeeper/lib/*'
SERVER_JVMFLAGS="-Xmx${ZK_SERVER_HEAP:-1000}m -XX:TieredStopAtLevel=1 $SERVER_JVMFLAGS"
END
  cat >"$context/conf/logback.xml" <<'END'
<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%d %p %c{0} %m%n</pattern></encoder></appender>
  <root level="INFO"><appender-ref ref="out"/></root>
</configuration>
END
  install /dev/stdin "$context/docker-entrypoint.sh" <<'END'
#!/bin/bash -e
[[ -e /data/myid ]] || echo "${ZOO_MY_ID:-1}" >/data/myid
exec "$@"
END
  echo zookeeper:x:1000:1000::/data:/bin/bash >>"$context/etc/passwd"
  chmod 755 "$context/data"
  chown 1000:1000 "$context"/{conf,data,datalog,logs}
  build_image docker.io/library/zookeeper:3.9 zookeeper --env PATH=/usr/bin:/bin:/opt/java/bin:/zookeeper/bin --env ZOOCFGDIR=/conf \
    --env ZOO_LOG_DIR=/logs --volume /data --volume /datalog --volume /logs \
    --entrypoint '["/docker-entrypoint.sh"]' --cmd 'zkServer.sh start-foreground'
)

api_get() { # PATH: much cheaper than starting sandrift
  curl -fsS --max-time 30 --cacert "$SANDRIFT_ADMIN_CA" -H "Authorization: Bearer ${SANDRIFT_TOKEN:-$(<"$SANDRIFT_TOKEN_FILE")}" "$SANDRIFT_ADMIN$1"
}
health() { api_get /v1/cluster | jq -r '"\(.health) \([.servers[] | select(.health == "ok" and .maintenanceUntil == null)] | length)"'; }

typed() {
  local commands
  commands=$(block "$1" "$2" | sed -e 's/^\$ //' -e "${3:-}") || fail "$1 has no commands with '$2'"
  echo "$commands" >>"$work/typed.log"
  eval "$commands" >>"$work/typed.log" 2>&1
}

# Overwrites scattered blocks of 64 MiB with random data. Each synced block also goes into the file "expected". A writer that is
# killed leaves its block in "next", and its successor writes that again.
# shellcheck disable=SC2016,SC2034
writer_script='
set -e
cd "$2"
trap "touch failed" EXIT
[ -s times ] || dd if=expected of="$1" bs=1M oflag=direct conv=notrunc,fsync status=none
count=$(wc -l <times)
while sleep 0.2; do
  [ -e next ] || { dd if=/dev/urandom of=new bs=16k count=1 status=none; mv new next; }
  dd if=next of="$1" bs=16k seek=$((count * 131 % 4096)) oflag=direct conv=notrunc,fsync status=none
  dd if=next of=expected bs=16k seek=$((count * 131 % 4096)) conv=notrunc status=none
  read -r now _ </proc/uptime
  echo "$now" >>times
  count=$((count + 1))
  rm next
  [ -e verify ] || continue
  dd if="$1" bs=1M count=64 iflag=direct status=none | cmp - expected
  rm verify
done'

prepare_writer() {
  told=$work/told verified=1
  mkdir "$told"
  head -c 64M /dev/urandom >"$told/expected"
  touch "$told/times"
}
writes() { wc -l <"$told/times"; }
await_writer() { # CONDITION
  local deadline=$((SECONDS + 300))
  until [[ -e $told/failed ]] || eval "$1"; do
    ((SECONDS < deadline)) || fail "the host's I/O hangs"
    sleep 1
  done
  [[ ! -e $told/failed ]] || fail "the host got an I/O error or wrong data"
}
await_writes() { await_writer "((\$(writes) >= $(writes) + 10))"; }

verify() {
  local pause
  await_writes
  pause=$(tail -n "+$verified" "$told/times" | awk 'NR > 1 && $1 - last > max { max = $1 - last } { last = $1 } END { printf "%.1f", max }')
  touch "$told/verify"
  await_writer "[[ ! -e $told/verify ]]"
  verified=$(($(writes) + 1))
  echo "ok  $1; all data are right after $(writes) writes, and the longest pause was $pause s"
}
