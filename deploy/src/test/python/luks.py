"""What the tests of the disk key share: checks with the real cryptsetup, and an imitation of device-mapper."""

import json
import os
import shutil
import subprocess
from pathlib import Path

from cluster import tmp
from drives import built, run

STEPS, STEP_LIMIT = Path(tmp, "steps"), Path(tmp, "step-limit")
CRYPTSETUP = shutil.which("cryptsetup")
QUICK = ["--batch-mode", "--pbkdf=pbkdf2", "--pbkdf-force-iterations=1000"]

# A mapping is a loop device that skips the LUKS header, so its data aren't encrypted. $MAPPINGS has a file for each.
IMITATIONS = {
    "modprobe": "exit 0",
    "lsblk": 'case "$*" in */dev/*) exec $real "$@";; *) exec $real "$@" $DEVICES;; esac',
    "cryptsetup": """
        for last; do device=$name; name=$last; done
        mapping=$MAPPINGS/${name##*/}
        case "$*" in
          status*) read loop device <$mapping 2>/dev/null || exit 4; echo "  device:  $device";;
          close*) read loop device <$mapping; umount /sys/block/${loop##*/}/; losetup --detach $loop; rm $mapping;;
          open*--test-passphrase*) exec $real "$@";;
          open*)
            $real open --test-passphrase "$3" $device || exit
            loop=$(losetup --find --show --offset=16M $device) && echo $loop $device >$mapping
            sysfs=$(mktemp -d -p $MAPPINGS/..) && mkdir $sysfs/dm $sysfs/slaves
            cp /sys/block/${loop##*/}/size /sys/block/${loop##*/}/dev $sysfs
            echo CRYPT-LUKS2-0-$name >$sysfs/dm/uuid && echo $name >$sysfs/dm/name
            ln -s /sys/block/${device##*/} $sysfs/slaves && mount --bind $sysfs /sys/block/${loop##*/}/;;
          *) exec $real "$@";;
        esac""",
    **dict.fromkeys(
        ["mkfs.xfs", "mount", "xfs_logprint"],
        """
        for word; do
          case $word in /dev/mapper/*) read word device <$MAPPINGS/${word##*/};; esac
          shift; set -- "$@" "$word"
        done
        exec $real "$@" """,
    ),
}


def without_device_mapper(mappings, devices=()):
    """The environment of commands that see only these devices, and need no device-mapper."""
    folder = Path(tmp, "imitations")
    if not folder.exists():
        folder.mkdir()
        for name, script in IMITATIONS.items():
            (folder / name).write_text(f"#!/bin/sh\nreal={shutil.which(name)}\n{script}\n")
            (folder / name).chmod(0o755)
    os.makedirs(mappings, exist_ok=True)
    return os.environ | {
        "PATH": f"{folder}:{os.environ['PATH']}",
        "MAPPINGS": str(mappings),
        "DEVICES": " ".join(devices),
    }


def interruptible():
    """The variables for interrupt-at.c."""
    library = built("interrupt-at", "-shared", "-fPIC")
    return {"LD_PRELOAD": library, "STEPS": str(STEPS), "STEP_LIMIT": str(STEP_LIMIT)}


def interrupt_after(steps):
    """None lets the next command finish."""
    STEPS.write_text("")
    STEP_LIMIT.write_text(str(1 << 30 if steps is None else steps))


def accepts(device, key):
    command = [CRYPTSETUP, "open", "--test-passphrase", "--key-file=-", device]
    return subprocess.run(command, input=key, text=True, capture_output=True, check=False).returncode == 0


def slot_count(device):
    return len(json.loads(run(CRYPTSETUP, "luksDump", "--dump-json-metadata", device))["keyslots"])


def boots(etc, devices):
    """Whether a boot would find each device by its UUID, and unlock it with the file that crypttab names."""
    lines = {line.split()[1]: line.split()[2] for line in Path(etc, "crypttab").read_text().splitlines()}
    for device in devices:
        key_file = lines["UUID=" + run("blkid", "--probe", "--match-tag=UUID", "--output=value", device)]
        if not accepts(device, Path(etc, key_file.split("etc/", 1)[1]).read_text()):
            return False
    return True
