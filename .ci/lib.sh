# shellcheck shell=bash
# What run and explore share. They source it in the project's root.

logs=target/ci
cache=${XDG_CACHE_HOME:-$HOME/.cache}/sandrift
previous_release=d892db60ac70acbff4a4b9e0d4ebe04a6ad219bf # 0.8.0
failed_seeds=load-monitor/src/test/resources/failed-seeds.txt

refuse() { # MESSAGE
  echo "$1; see $0 --help" >&2
  exit 2
}

# ---- Jobs. Each has a process group, so that the servers of its tests end with it.

declare -A job_ids=()

start() { # NAME COMMAND...
  set -m
  "${@:2}" </dev/null &
  job_ids[$1]=$!
  set +m
}

is_running() { # NAME
  kill -0 "${job_ids[$1]}" 2>/dev/null
}

# Waits for a job, and returns its status.
finish() { # NAME
  local status=0
  wait "${job_ids[$1]}" 2>/dev/null || status=$?
  unset "job_ids[$1]"
  return "$status"
}

stop() { # NAME...
  local name group
  for name; do
    group=-${job_ids[$name]}
    kill -- "$group" 2>/dev/null || true
    finish "$name" || true
    for _ in {1..10}; do
      kill -0 -- "$group" 2>/dev/null || continue 2
      sleep 1
    done
    kill -KILL -- "$group" 2>/dev/null || true
  done
}
trap 'stop "${!job_ids[@]}"' EXIT
trap 'exit 130' INT TERM HUP

# Like finish, but stops the job when $SECONDS reaches the deadline. That is no failure.
finish_by() { # NAME DEADLINE
  while is_running "$1" && ((SECONDS < $2)); do sleep 1; done
  if is_running "$1"; then stop "$1"; else finish "$1"; fi
}

# ---- The programs that the tests drive.

from_debian() { # PACKAGE...
  local package missing=() as_root=()
  for package; do
    dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q 'install ok installed' || missing+=("$package")
  done
  if ((${#missing[@]})); then
    echo "installing ${missing[*]}"
    [ "$(id -u)" -eq 0 ] || as_root=(sudo)
    "${as_root[@]}" apt-get update -qq
    DEBIAN_FRONTEND=noninteractive "${as_root[@]}" apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
  fi
}

install_programs() {
  local packages=(
    openssl fdisk cryptsetup-bin libiscsi-bin qemu-utils qemu-block-extra qemu-system-common xfsprogs xz-utils zstd tgt
    rsyslog rsyslog-openssl
    libperl-critic-perl libjson-perl libwww-perl python3-cryptography python3-zstandard chromium chromium-driver
    prometheus shellcheck docker-compose gcc libc6-dev zookeeper iproute2 nftables e2fsprogs jq rsync
  )
  # Debian's packages would conflict with a kubectl or a Node.js that was installed another way.
  command -v kubectl >/dev/null || packages+=(kubernetes-client)
  command -v npm >/dev/null || packages+=(nodejs npm)
  from_debian "${packages[@]}"
  # Debian doesn't have the S3 servers for the tests of backups.
  from_conda weed seaweedfs
  from_conda minio minio-server
  # Nor does it have Kubernetes' control plane.
  from_conda etcd etcd
  from_conda kube-apiserver kubernetes-server
  from_conda kube-controller-manager kubernetes-server
}

# For the tests of single sign-on, none of which is in the gate.
provide_identity_providers() {
  provide_keycloak
  from_debian sqlite3 lib{cbor0.8,config9,hoel1.4,iddawc1.1,ldap-2.5-0,oath0,rhonabwy1.1,ulfius2.7}
  unpack_from_debian usr/bin/glewlwyd glewlwyd
  from_debian lib{apache-session,cache-cache,class-xsaccessor,clone,config-inifiles,email-date-format}-perl \
    lib{gd-securityimage,image-magick,io-string}-perl \
    libcrypt-{openssl-bignum,openssl-rsa,openssl-x509,rijndael,urandom}-perl \
    lib{html-template,json-xs,list-moreutils,mouse,net-cidr,plack,regexp-assemble,string-random,text-unidecode}-perl
  unpack_from_debian usr/share/lemonldap-ng/bin/lemonldap-ng-sessions liblemonldap-ng-{common,handler,portal}-perl
}

# For the tests of the forwarded audit log, none of which is in the gate.
provide_log_receivers() {
  from_debian haproxy lib{cap2,glib2.0-0,ivykis0,json-c5,net1,pcre3,wrap0}
  unpack_from_debian usr/sbin/syslog-ng syslog-ng-core
  provide_opensearch
}

# Only Maven Central has it, as the minimal distribution for the tests of plugins.
provide_opensearch() {
  local version=2.19.3
  local home=$cache/opensearch-$version
  if [[ ! -e $home/only/opensearch ]]; then
    echo "installing OpenSearch in $home"
    mvn --batch-mode --quiet --non-recursive dependency:copy -DoutputDirectory="$cache" \
      -Dartifact="org.opensearch.distribution.integ-test-zip:opensearch:$version:zip"
    (cd "$cache" && jar -xf "opensearch-$version.zip" && rm "opensearch-$version.zip")
    chmod +x "$home/bin/opensearch"
    mkdir -p "$home/only"
    ln -sf ../bin/opensearch "$home/only/"
  fi
  PATH=$home/only:$PATH
}

# For packages that conflict with an installed one, or whose installation would start a service, with
# a known password, on all addresses.
unpack_from_debian() { # PROGRAM PACKAGE...
  local root=$cache/$2 file
  if [[ ! -d $root/only ]]; then
    echo "unpacking ${*:2} in $root"
    rm -rf "$root" && mkdir -p "$root"
    (cd "$root" && apt-get download -qq "${@:2}")
    for file in "$root"/*.deb; do dpkg-deb -x "$file" "$root" && rm "$file"; done
    mkdir "$root/only"
    ln -s "../$1" "$root/only/"
  fi
  PATH=$root/only:$PATH
}

# Only Maven Central has it.
provide_keycloak() {
  local version=26.7.3
  local home=$cache/keycloak-$version
  if [[ ! -e $home/only/kc.sh ]]; then
    echo "installing Keycloak in $home"
    mvn --batch-mode --quiet --non-recursive dependency:copy -DoutputDirectory="$cache" \
      -Dartifact="org.keycloak:keycloak-quarkus-dist:$version:tar.gz"
    tar -xzf "$cache/keycloak-quarkus-dist-$version.tar.gz" -C "$cache"
    rm "$cache/keycloak-quarkus-dist-$version.tar.gz"
    mkdir -p "$home/only"
    ln -sf ../bin/kc.sh "$home/only/"
  fi
  PATH=$home/only:$PATH
}

# Without micromamba, it takes any version that is on the PATH.
from_conda() { # PROGRAM PACKAGE[=VERSION]
  if ! command -v micromamba >/dev/null; then
    command -v "$1" >/dev/null && return
    echo "put $1 of $2, or micromamba, on the PATH" >&2
    exit 1
  fi
  local prefix=$cache/${2/=/-}
  [ -x "$prefix/bin/$1" ] || micromamba create --quiet --yes --prefix "$prefix" --channel conda-forge "$2"
  # The package's other programs, such as its openssl, must not hide the system's.
  mkdir -p "$prefix/only"
  ln -sf "../bin/$1" "$prefix/only/"
  PATH=$prefix/only:$PATH
}

# Builds the previous release from git's history, once, unless SANDRIFT_PREVIOUS names a class path.
provide_previous_release() {
  [[ ! ${SANDRIFT_PREVIOUS:-} ]] || return 0
  local tree=$cache/release-$previous_release
  if [[ ! -e $tree/built ]]; then
    git cat-file -e "$previous_release" ||
      refuse "git lacks the previous release; run 'git fetch --unshallow', or set SANDRIFT_PREVIOUS to its class path"
    echo "building the previous release in $tree"
    rm -rf "$tree" && mkdir -p "$tree"
    git archive "$previous_release" | tar -x -C "$tree"
    (cd "$tree" && mvn --batch-mode --quiet -D{maven.test.skip,assembly.skipAssembly,enforcer.skip} package)
    touch "$tree/built"
  fi
  export SANDRIFT_PREVIOUS="$tree/deploy/target/sandrift/lib/*"
}

# ---- Tests.

export SANDRIFT_REQUIRE_TOOLS=1

# It builds no packages. Each line of its log begins with the milliseconds since its start.
maven=(
  mvn --batch-mode --no-transfer-progress -Dassembly.skipAssembly -Dtest.leaks=paranoid -Dtest.quiet=false
  '-Dorg.slf4j.simpleLogger.'{defaultLogLevel=info,showDateTime=true}
)

# Runs find on all modules' test reports, and on their files of faults.
find_reports() { # EXPRESSION...
  local path
  for path in ./{*,*/*}/target/{{surefire,failsafe}-reports,faults-*.txt}; do
    [[ ! -e $path ]] || find "$path" "$@"
  done
}

forget_reports() {
  find_reports -delete
  mkdir -p "$logs"
}

save_reports() { # DIRECTORY
  rm -rf "$1" && mkdir -p "$1"
  find_reports -name '*.txt' -exec cp --backup=numbered -t "$1" {} +
}

# Names the test classes that take several seeds, and those whose source matches a further pattern.
seeded_classes() { # [PATTERN]
  grep -rlE --include='*Test.java' --include='*IT.java' \
    "\bSeeds\.(each|stream)|@Seeded\(|Schedules\.assert${1:+|$1}" ./{*,*/*}/src/test/java |
    sed -E 's,.*/(.*)\.java,\1,' | sort -u
}

# Sets "selection" to Maven's options for just these classes, each with or without its package and #method.
select_classes() { # CLASS...
  local class file sources source unit=None system=None modules=
  for class; do
    file=${class%%#*}
    sources=$(find ./{*,*/*}/src/test/java -path "*/${file//.//}.java")
    [[ $sources && ${class%%#*} =~ (Test|IT)$ ]] || refuse "there is no test class '$class'"
    if [[ ${class%%#*} == *IT ]]; then system+=,$class; else unit+=,$class; fi
    for source in $sources; do modules+=,${source%%/src/*}; done
  done
  selection=(--projects "${modules#,}" --also-make "-Dtest=$unit" "-Dit.test=$system")
}

# Runs the whole selection, whatever fails. Only the log tells what has failed.
try_selection() { # OPTION...
  "${maven[@]}" -Plong -Dmaven.test.failure.ignore "${selection[@]}" "$@" verify 2>&1
}

# Where Maven ignores failures, it may succeed although a test's process has died.
check_crashes() { # LOG
  ! grep -A 3 -E 'Crashed tests:|There was an? (error|timeout) in the fork' "$1"
}

ended_classes() { # LOG...
  sed -nE 's/.*Tests run: .* -- in ([a-z0-9_]+\.)*([[:alnum:]_]+).*/\2/p' "$@" | sort -u
}

# Names those of the classes of which no test has run, as when all were skipped.
idle_classes() { # LOG CLASS...
  local classes=("${@:2}")
  ((${#classes[@]})) || return 0
  comm -23 <(printf '%s\n' "${classes[@]%%#*}" | sort -u) \
    <(sed -E '/Tests run: ([0-9]+), .*Skipped: \1,/d' "$1" | ended_classes -) | xargs
}

require_ran() { # LOG CLASS...
  local idle
  idle=$(idle_classes "$@")
  [ "$idle" ] || return 0
  echo "no test has run in: $idle. Check each name, and what the class needs, such as root"
  return 1
}

failed_classes() { # LOG...
  sed -nE '/<<< (FAILURE|ERROR)!/p' "$@" | ended_classes -
}

reports_of() { # CLASS SUFFIX
  find_reports \( -name "*.$1$2" -o -name "*.$1\$*$2" \) -exec cat {} +
}

# Prints a class's failures, and for each seed among them the command that repeats it.
# A few lines, so that the end of the log has room for every class that has failed.
sum_up_failure() { # CLASS
  reports_of "$1" .txt | sed -E '1,4d; /^\s+at |^\| |^$/d' | cut -c1-240 | sed -n 1,8p
}

explain_failure() { # CLASS OPTION...
  local class=$1 seeds seed option others=()
  shift
  echo "The end of what $class printed:"
  reports_of "$class" -output.txt | tail -n 100
  echo
  reports_of "$class" .txt | sed -E '/^\s+at (java|jdk|org|net)\./d' | sed -n 4,40p
  seeds=$(seeds_in "$class" .txt)
  [ "$seeds" ] || seeds=$(seeds_in "$class" -output.txt)
  [ "$seeds" ] || echo "To repeat it: .ci/run $class $*"
  for option; do [[ $option =~ ^-Dsandrift\.seeds?= ]] || others+=("$option"); done
  for seed in $seeds; do
    echo "To repeat it: .ci/run $class -Dsandrift.seed=$seed -Dsandrift.seeds=1 ${others[*]}"
    echo "The line for $failed_seeds: $class $seed"
  done
}

seeds_in() { # CLASS SUFFIX
  reports_of "$1" "$2" | sed -nE 's/.*-Dsandrift\.seed=(-?[0-9]+).*/\1/p' | sort -nu | sed -n 1,5p
}

# Fails if Netty's leak detection has found a buffer lost.
check_leaks() { # LOG
  local leaks
  leaks=$(
    grep -sH -A 20 'LEAK: ' "$1" || true
    find_reports -type f ! -name '*.xml' -exec grep -sH -A 20 'LEAK: ' {} + || true
  )
  [ "$leaks" ] || return 0
  sed -n 1,200p <<<"$leaks"
  echo "buffers were leaked; the reports above say where each was made"
  return 1
}
