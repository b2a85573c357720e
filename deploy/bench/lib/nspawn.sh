# shellcheck shell=bash
# Sourced after guests.sh by the scripts whose servers need systemd, but must run at this machine's speed. Such a machine
# is a container of systemd-nspawn, made from the guests' image and connected to their switch, so "on" reaches it. Defines
#   start_containers MACHINE...   boots them, and waits for their shells. $work/MACHINE-1.disk, if it exists, is a loop
#                                 device there, whose path is ${loop[MACHINE]}
#   kill_containers [MACHINE...]  kills all processes of these or of all containers, and releases their disks
# Wants mount and network namespaces of its own, and Linux 5.14 with cgroup2. Containers have no device-mapper and no initiator.

declare -A loop=()
cgroup=''

start_containers() {
  local machine options
  if [[ -z $cgroup ]]; then
    [[ $(stat -fc %T /sys/fs/cgroup) == cgroup2fs ]] || mount --bind "$(findmnt --noheadings --first-only --types cgroup2 --output TARGET)" /sys/fs/cgroup
    mount -t tmpfs none /run
    cgroup=$(mktemp -d "/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)/sandrift-bench.XXXXXX")
  fi
  for machine; do
    options=()
    if [[ -e $work/$machine-1.disk ]]; then
      loop[$machine]=$(losetup --find --show "$work/$machine-1.disk")
      options=(--bind "${loop[$machine]}")
    fi
    cp --sparse=always "$work/image" "$work/$machine.system"
    mount --mkdir -o loop "$work/$machine.system" "/run/machines/$machine"
    ip netns add "$machine"
    ip link add "veth-$machine" up master switch type veth peer name eth0 netns "$machine"
    mkdir "$cgroup/$machine"
    (
      echo "$BASHPID" >"$cgroup/$machine/cgroup.procs"
      exec systemd-nspawn --boot --directory "/run/machines/$machine" --machine "$machine" --register no --keep-unit \
        --network-namespace-path "/run/netns/$machine" --capability CAP_NET_ADMIN \
        --resolv-conf off --link-journal no --console read-only "${options[@]}"
    ) </dev/null &>"$work/$machine.log" &
    disown
  done
  for machine; do eventually on "$machine" true; done
}

kill_containers() {
  local machine
  # shellcheck disable=SC2046 # the names have no spaces
  (($#)) || [[ -z $cgroup ]] || set -- $(find "$cgroup" -mindepth 1 -maxdepth 1 -type d -printf '%f ')
  for machine; do
    echo 1 >"$cgroup/$machine/cgroup.kill"
    eventually find "$cgroup/$machine" -depth -type d -delete
    ip link delete "veth-$machine"
    ip netns delete "$machine"
    umount "/run/machines/$machine"
    [[ -z ${loop[$machine]:-} ]] || losetup --detach "${loop[$machine]}"
  done
  if rmdir "$cgroup" 2>/dev/null; then cgroup=''; fi
}
