# shellcheck shell=bash disable=SC2154
# Sourced after guests.sh by the scripts whose machines must keep up with a real clock. It replaces switch_on and cut_power, so that
# the machines run User-Mode Linux instead of QEMU. Their kernel has the initiator and device-mapper, and their programs run natively.
# They have no SCSI disks and no monitor. prepare_user_mode_image takes the place of prepare_image.
# Needs a namespace of process ids, and: apt-get install user-mode-linux

prepare_user_mode_image() {
  local kernel=(/usr/lib/uml/modules/*)
  {
    cat - /dev/fd/3 <<END
mv /root/${kernel[0]##*/} /lib/modules
depmod ${kernel[0]##*/}
# Starting a process is slow, so the boot does as little as it can.
mkdir /etc/systemd/system/systemd-udev-trigger.service.d
printf '[Service]\nExecStart=\nExecStart=udevadm trigger --subsystem-match=net\n' >/etc/systemd/system/systemd-udev-trigger.service.d/net.conf
systemctl mask e2scrub_reap.service ldconfig.service lvm2-monitor.service modprobe@.service systemd-binfmt.service systemd-logind.service \
  systemd-journal-catalog-update.service systemd-journal-flush.service systemd-sysusers.service systemd-update-utmp.service \
  systemd-update-utmp-runlevel.service systemd-random-seed.service sys-kernel-config.mount sys-fs-fuse-connections.mount
END
  } 3<&0 | prepare_image "$@" "${kernel[0]}"
}

switch_on() {
  local machine
  for machine; do
    TMPDIR=/dev/shm setsid linux.uml "mem=$memory" "ubd0=$work/$machine.system,$work/image" "uml_dir=$work" "umid=$machine" \
      "eth0=tuntap,to-$machine,02:00:00:00:00:${number[$machine]}" con=null ssl=null con0=null,fd:1 \
      root=/dev/ubda rw quiet selinux=0 "systemd.hostname=$machine" systemd.default_timeout_start_sec=900 </dev/null &>>"$work/$machine.log" &
    echo $! >"$work/$machine.pid"
    disown
  done
  for machine; do await 900 on "$machine" true; done
}

cut_power() {
  local machine
  for machine; do
    [[ ! -e $work/$machine.pid ]] || kill -KILL -- "-$(<"$work/$machine.pid")" || true
    rm -f "$work/$machine.pid"
  done
}
