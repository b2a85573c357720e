# shellcheck shell=bash
# Sourced after debian.sh by the scripts that run several emulated Debian machines on one switch. Defines
#   add_packages NAME PACKAGE...   makes $cache/NAME.disk, which is Debian's image with these packages, unless it is there
#   prepare_image DISK [FILE...]   copies DISK to the image that all system disks begin as, puts the files into its /root,
#                                  and runs the shell script of the standard input in it
#   make_network                   makes the switch; this machine is $host there
#   switch_on MACHINE...           boots machines, and waits for their shells. $work/MACHINE-1.disk to -3.disk are SCSI disks
#   shut_down, cut_power MACHINE...
#   on MACHINE COMMANDS            runs shell commands there, as root, and fails if one of them does
#   monitor MACHINE COMMAND        gives QEMU's monitor a command
#   say TEXT                       prints a line with the time since the start
#   api_says PATH FILTER           whether an answer of the admin API passes, once machine a has run "cluster init"
#   report_failure STATUS COMMAND PID   for the trap on exit. With $hold, it waits for Ctrl-C; PID is in the machines' network namespace
# Wants $cache, $work, and mount and network namespaces of its own, because the machines' shells ask for no password.
# The script fills in "number", and may change the settings below it.

declare -A number=() # by machine: the last part of its address, from 10 to 99
clock_rate=1         # below 1, the machines' clocks run slower, so that timeouts can keep their defaults; needs faketime
memory=2G
kernel_options=''    # further ones, for all machines
# shellcheck disable=SC2016 # machine a expands it
admin_token='$(<admin-token)'

on() { guest=192.0.2.${number[$1]} guest "$2"; }
say() { printf '%4d s  %s\n' "$SECONDS" "$*"; }

api_says() {
  on a "cd /var/lib/sandrift-cluster; curl -sf -m 60 --cacert authority.pem --oauth2-bearer $admin_token https://192.0.2.${number[a]}:8480/v1/$1" |
    jq -e "$2" >/dev/null
}

report_failure() {
  local machine
  (($1 != 0 && $1 != 130)) || return 0
  say "FAILED at: $2"
  [[ -n ${hold:-} ]] || return 0
  for machine in "${!number[@]}"; do echo "A shell in $machine: nsenter --net --target $3 nc 192.0.2.${number[$machine]} 23"; done
  trap : INT
  sleep infinity || true
}

# ---- Images

in_image() { # DISK: runs the shell script of the standard input in it
  # shellcheck disable=SC2016 # the inner shell expands them
  architecture=$architecture unshare --mount bash -ec "$(declare -f as_architecture)"'; mount -o loop "$0" /mnt
    as_architecture unshare --pid --fork --root /mnt --mount-proc env -i PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive sh -e' "$1"
}

copy_into() { # DISK FILE...: into its /root
  # shellcheck disable=SC2016
  unshare --mount sh -ec 'mount -o loop "$0" /mnt; cp -rL "$@" /mnt/root' "$@"
}

add_packages() {
  local disk=$cache/$1.disk
  [[ ! -e $disk ]] || return 0
  cp --sparse=always "$cache/disk" "$disk.new"
  truncate -s 8G "$disk.new"
  resize2fs -f "$disk.new" >/dev/null
  copy_into "$disk.new" /etc/{hosts,resolv.conf}
  in_image "$disk.new" <<END
cp /etc/hosts /root/own-hosts
mv /root/hosts /root/resolv.conf /etc # for apt to find its mirror
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d # no service starts on this machine
chmod +x /usr/sbin/policy-rc.d
apt-get -qq update
apt-get -qq -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io install ${*:2} </dev/null
apt-get clean
rm -r /usr/sbin/policy-rc.d /var/lib/apt/lists/*
mv /root/own-hosts /etc/hosts
: >/etc/resolv.conf
END
  mv "$disk.new" "$disk"
}

prepare_image() {
  local machine
  cp --sparse=always "$1" "$work/image"
  (($# == 1)) || copy_into "$work/image" "${@:2}"
  {
    echo 'rm /etc/hostname /etc/systemd/network/*'
    for machine in "${!number[@]}"; do
      cat <<END
printf '[Match]\nName=e*\nHost=$machine\n[Network]\nLinkLocalAddressing=no\nAddress=192.0.2.${number[$machine]}/24\n' \
  >/etc/systemd/network/$machine.network
echo '192.0.2.${number[$machine]} $machine' >>/etc/hosts
END
    done
    cat - /dev/fd/3 <<'END'
systemctl mask getty.target timers.target
# Emulated machines are slow.
options='-XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:-UseG1GC -XX:+UseSerialGC -Xmn16m -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0'
echo "DefaultEnvironment='SANDRIFT_JAVA_OPTS=$options'" >>/etc/systemd/system.conf
END
  } 3<&0 | in_image "$work/image" >"$work/image.log" 2>&1 || { cat "$work/image.log" >&2; return 1; }
}

# ---- Machines

make_network() {
  local machine
  ip link set lo up
  ip link add switch address 02:00:00:00:00:01 up type bridge
  ip address add "$host/24" dev switch
  for machine in "${!number[@]}"; do
    ip tuntap add "to-$machine" mode tap
    ip link set "to-$machine" master switch up
  done
}

drive() { echo "if=none,id=$1-file,format=raw,cache=unsafe,discard=unmap,file=$work/$1.disk"; }
device() { echo "scsi-hd,id=$1,drive=$1-file,serial=$1"; }
monitor() { socat -t 2 - "unix:$work/$1.monitor" <<<"$2" >/dev/null; }

their_time() { # of a machine that runs
  local machine
  for machine in "${!number[@]}"; do
    if [[ -e $work/$machine.pid ]]; then on "$machine" 'date -u +%FT%T' 2>/dev/null && return; fi
  done
  date -u +%FT%T
}

switch_on() {
  local machine disk options now clock=()
  now=$(their_time)
  # shellcheck disable=SC2016 # the loader expands $LIB
  [[ $clock_rate == 1 ]] || clock=("FAKETIME=+0 x$clock_rate" 'LD_PRELOAD=/usr/$LIB/faketime/libfaketimeMT.so.1')
  for machine; do
    [[ -e $work/$machine.system ]] || cp --sparse=always "$work/image" "$work/$machine.system"
    options=()
    for disk in "$machine"-{1,2,3}; do
      [[ ! -e $work/$disk.disk ]] || options+=(-drive "$(drive "$disk")" -device "$(device "$disk")")
    done
    env "${clock[@]}" "${qemu[@]}" -accel tcg -rtc "base=$now" -m "$memory" -nodefaults -display none \
      -daemonize -pidfile "$work/$machine.pid" -serial "file:$work/$machine.log" -monitor "unix:$work/$machine.monitor,server,nowait" \
      -drive "file=$work/$machine.system,format=raw,if=virtio,cache=unsafe" -device virtio-scsi-pci "${options[@]}" \
      -netdev "tap,id=net,ifname=to-$machine,script=no,downscript=no" -device virtio-rng-pci \
      -device "virtio-net-pci,netdev=net,romfile=,mac=02:00:00:00:00:${number[$machine]}" \
      -kernel "$debian/vmlinuz" -initrd "$debian/boot/initrd" \
      -append "root=/dev/vda rw console=$console quiet no_timer_check tsc=reliable clocksource=tsc mitigations=off norandmaps cryptomgr.notests systemd.hostname=$machine $kernel_options"
  done
  for machine; do eventually on "$machine" true; done
}

shut_down() {
  local machine
  for machine; do on "$machine" 'systemctl --no-block poweroff' || true; done
  for machine; do eventually test ! -e "$work/$machine.pid"; done
}

cut_power() {
  local machine
  for machine; do monitor "$machine" quit 2>/dev/null || rm -f "$work/$machine.pid"; done
  for machine; do eventually test ! -e "$work/$machine.pid"; done
}
