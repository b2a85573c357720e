# Sourced by the scripts that need a whole Debian 12 with systemd, emulated by QEMU; guests.sh runs several. Defines
#   use_arm64           makes all later images and guests ARM64 instead of x86-64, with a cache of their own in $cache/arm64
#   make_image          makes the guest's disk in $cache, unless it is there
#   boot [OPTION...]    starts the guest from a new copy of that disk, with the files of $work/media in its /media,
#                       and two blank disks, /dev/vdc and /dev/vdd; the options are for QEMU
#   guest COMMANDS      runs shell commands there, as root, and fails if one of them does, or after $patience seconds
# Wants $cache, and for boot servers.sh and a network namespace of its own: the guest's shell asks for no password.

# shellcheck source=deploy/bench/lib/waiting.sh
. "${BASH_SOURCE[0]%/*}/waiting.sh"

host=192.0.2.1 guest=192.0.2.2
debian=$cache/root architecture=amd64 qemu=(qemu-system-x86_64) console=ttyS0

use_arm64() {
  cache=$cache/arm64
  debian=$cache/root architecture=arm64 qemu=(qemu-system-aarch64 -machine virt -cpu cortex-a72) console=ttyAMA0
  mkdir -p "$cache"
}

# Runs a command that starts the image's programs. Those for ARM64 need qemu-user-static, and Linux 6.7, where a
# user namespace can have its own binfmt_misc. This machine's stays as it is.
as_architecture() (
  [[ $architecture != amd64 ]] || exec "$@"
  read -r holder < <(exec unshare --user sh -c 'echo $$; exec sleep infinity' </dev/null)
  trap 'kill "$holder"' EXIT
  tee "/proc/$holder"/{uid,gid}_map <<<'0 0 65536' >/dev/null
  nsenter --user --target "$holder" unshare --mount sh -ec 'mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
    cat /usr/lib/binfmt.d/qemu-aarch64.conf >/proc/sys/fs/binfmt_misc/register; exec "$@"' - "$@"
)

make_image() {
  local extras='open-iscsi multipath-tools cryptsetup smartmontools openssh-server' idle='ssh smartmontools'
  [[ $architecture == amd64 ]] || extras='' idle='' # Emulation makes installing slow; add_packages can add them.
  if [[ ! -e $cache/bootstrapped ]]; then
    rm -rf --one-file-system "$debian"
    if [[ $architecture == amd64 ]]; then
      unshare --mount debootstrap --variant=minbase bookworm "$debian"
    else
      unshare --mount debootstrap --foreign --arch="$architecture" --variant=minbase bookworm "$debian"
      # In a container, debootstrap makes no device files, which a user namespace can't.
      container=lxc as_architecture unshare --mount --net --pid --fork --root "$debian" /debootstrap/debootstrap --second-stage
    fi
    touch "$cache/bootstrapped"
  fi
  [[ ! -e $cache/disk ]] || return 0
  as_architecture unshare --mount --pid --fork --root "$debian" --mount-proc sh -e <<END
export DEBIAN_FRONTEND=noninteractive
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d # no service starts on this machine
chmod +x /usr/sbin/policy-rc.d
apt-get -qq update
apt-get -qq -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io install tiny-initramfs linux-image-cloud-$architecture \
  systemd-sysv dbus udev iproute2 procps curl adduser openjdk-17-jre-headless e2fsprogs xfsprogs $extras </dev/null
apt-get clean
rm -r /usr/sbin/policy-rc.d /var/lib/apt/lists/*
mktirfs -o /boot/initrd -m no -M no --include-modules=virtio_pci,virtio_blk \$(ls /lib/modules)
echo guest >/etc/hostname
echo '127.0.0.1 localhost guest' >/etc/hosts
: >/etc/resolv.conf
printf '[Match]\nName=e*\n[Network]\nAddress=$guest/24\n' >/etc/systemd/network/ethernet.network
cd /etc/systemd/system
printf '[Socket]\nListenStream=23\nAccept=yes\n[Install]\nWantedBy=sockets.target\n' >shell.socket
printf '[Service]\nExecStart=-/bin/bash\nStandardInput=socket\n' >shell@.service
${idle:+systemctl disable $idle}
systemctl enable systemd-networkd shell.socket
END
  mke2fs -q -F -m 0 -t ext4 -d "$debian" "$cache/disk.new" 3G
  mv "$cache/disk.new" "$cache/disk"
}

guest() (
  exec 3<>"/dev/tcp/$guest/23" || exit
  printf 'bash -e -o pipefail -c %q </dev/null; echo "status $?"; exit\n' "$1" >&3
  timeout --foreground "${patience:-1800}" awk '{ended = /status 0$/; sub(/status [0-9]+$/, "")} NF {print} END {exit !ended}' <&3
)

# shellcheck disable=SC2120 # its arguments are optional
boot() {
  ip link set lo up
  ip tuntap add tap0 mode tap
  ip address add "$host/24" dev tap0
  ip link set tap0 up
  cp --sparse=always "$cache/disk" "$work/disk"
  mke2fs -q -t ext4 -d "$work/media" "$work/media.disk" 512M >/dev/null
  truncate -s 1G "$work"/blank{1,2}.disk
  "${qemu[@]}" -accel tcg "$@" -smp 1 -m 2G -nodefaults -display none -serial "file:$work/console.log" \
    -drive "file=$work/disk,format=raw,if=virtio" -drive "file=$work/media.disk,format=raw,if=virtio" \
    -drive "file=$work/blank1.disk,format=raw,if=virtio" -drive "file=$work/blank2.disk,format=raw,if=virtio" \
    -netdev tap,id=net,ifname=tap0,script=no,downscript=no -device virtio-net-pci,netdev=net,romfile= -device virtio-rng-pci \
    -kernel "$debian/vmlinuz" -initrd "$debian/boot/initrd" \
    -append "root=/dev/vda rw console=$console quiet no_timer_check tsc=reliable clocksource=tsc mitigations=off systemd.default_timeout_start_sec=900 systemd.default_device_timeout_sec=900" \
    2>"$work/qemu.log" &
  pids+=($!)
  eventually guest 'mount -o ro /dev/vdb /media'
}
