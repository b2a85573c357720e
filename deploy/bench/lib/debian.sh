# Sourced by the scripts that need a whole Debian 12 with systemd, emulated by QEMU; guests.sh runs several. Defines
#   make_image          makes the guest's disk in $cache, unless it is there
#   boot [OPTION...]    starts the guest from a new copy of that disk, with the files of $work/media in its /media,
#                       and two blank disks, /dev/vdc and /dev/vdd; the options are for QEMU
#   guest COMMANDS      runs shell commands there, as root, and fails if one of them does
# Wants $cache, and for boot servers.sh and a network namespace of its own: the guest's shell asks for no password.

host=192.0.2.1 guest=192.0.2.2
debian=$cache/root

make_image() {
  if [[ ! -e $cache/bootstrapped ]]; then
    rm -rf --one-file-system "$debian"
    unshare --mount debootstrap --variant=minbase bookworm "$debian"
    touch "$cache/bootstrapped"
  fi
  [[ ! -e $cache/disk ]] || return 0
  unshare --mount --pid --fork --root "$debian" --mount-proc sh -e <<END
export DEBIAN_FRONTEND=noninteractive
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d # no service starts on this machine
chmod +x /usr/sbin/policy-rc.d
apt-get -qq update
apt-get -qq -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io install tiny-initramfs linux-image-cloud-amd64 \
  systemd-sysv dbus udev iproute2 procps curl adduser openjdk-17-jre-headless open-iscsi multipath-tools e2fsprogs xfsprogs cryptsetup \
  smartmontools openssh-server </dev/null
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
systemctl disable ssh smartmontools
systemctl enable systemd-networkd shell.socket
END
  mke2fs -q -F -m 0 -t ext4 -d "$debian" "$cache/disk.new" 3G
  mv "$cache/disk.new" "$cache/disk"
}

guest() (
  exec 3<>"/dev/tcp/$guest/23" || exit
  printf 'bash -e -o pipefail -c %q </dev/null; echo "status $?"; exit\n' "$1" >&3
  timeout --foreground 1800 awk '{ended = /status 0$/; sub(/status [0-9]+$/, "")} NF {print} END {exit !ended}' <&3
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
  qemu-system-x86_64 -accel tcg "$@" -smp 1 -m 2G -nodefaults -display none -serial "file:$work/console.log" \
    -drive "file=$work/disk,format=raw,if=virtio" -drive "file=$work/media.disk,format=raw,if=virtio" \
    -drive "file=$work/blank1.disk,format=raw,if=virtio" -drive "file=$work/blank2.disk,format=raw,if=virtio" \
    -netdev tap,id=net,ifname=tap0,script=no,downscript=no -device virtio-net-pci,netdev=net,romfile= -device virtio-rng-pci \
    -kernel "$debian/vmlinuz" -initrd "$debian/boot/initrd" \
    -append 'root=/dev/vda rw console=ttyS0 quiet no_timer_check tsc=reliable clocksource=tsc mitigations=off systemd.default_timeout_start_sec=900 systemd.default_device_timeout_sec=900' \
    2>"$work/qemu.log" &
  pids+=($!)
  eventually guest 'mount -o ro /dev/vdb /media'
}

eventually() { # like await, but patient and sparing, as emulation needs it
  local deadline=$((SECONDS + 1200))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || { echo "${0##*/}: no success within 20 minutes: $*" >&2; exit 1; }
    sleep 10
  done
}
