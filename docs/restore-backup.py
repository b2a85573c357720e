#!/usr/bin/env python3
"""Restores a Sandrift backup to a raw image, without Sandrift. docs/reference/backup-format.md has the format.

    restore-backup.py DIRECTORY KEY-FILE|- [BACKUP-ID VOLUME IMAGE]

VOLUME is the name that the volume had then, or its id. Without the last three it lists each volume's backups, the newest last.
Debian packages: python3-cryptography, python3-zstandard.
"""
import hashlib
import hmac
import json
import pathlib
import sys

import zstandard
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

PIECE = 1 << 20
target = pathlib.Path(sys.argv[1])
key = None if sys.argv[2] == "-" else bytes.fromhex(pathlib.Path(sys.argv[2]).read_text())
marker_file = target / "immutable.json" if (target / "immutable.json").exists() else target / "sandrift.json"
marker = json.loads(marker_file.read_text())


def derived(purpose):
    return hmac.digest(key, f"{purpose} {marker['id']}".encode(), "sha256")


def digest(content):
    return hmac.digest(derived("hash"), content, "sha256") if key else hashlib.sha256(content).digest()


def decoded(name):
    body = (target / name).read_bytes()
    if key:
        body = AESGCM(derived("cipher")).decrypt(body[:12], body[12:], name.encode())
    return zstandard.decompress(body[1:], PIECE) if body[0] == 1 else body[1:]


def checked(name, content, expected):
    if digest(content) != expected:
        sys.exit(f"{name} is damaged")
    return content


def write(image, level, first, hexhash, generation):
    name = f"data/{hexhash[:2]}/{hexhash}-{generation}"
    content = checked(name, decoded(name), bytes.fromhex(hexhash))
    if level < 0:
        image.seek(first * PIECE)
        image.write(content)
        return
    for slot in range(512):
        entry = content[40 * slot : 40 * slot + 40]
        if any(entry):
            write(image, level - 1, first + slot * 512**level, entry[:32].hex(), int.from_bytes(entry[32:], "big"))


if marker["format"] != 1 or marker["keyCheck"] != (derived("check").hex() if key else ""):
    sys.exit("the key is wrong, or the format is unknown")
roots = []
for path in target.glob("backups/*/*"):
    if "." in path.name or sys.argv[3:4] not in ([], [path.name]):
        continue
    name = path.relative_to(target).as_posix()
    content = decoded(name)
    root = json.loads(checked(name, content[32:], content[:32]))
    if name != "backups/{volume}/{id}".format(**root["name"]):
        sys.exit(f"{name} belongs to another backup")
    root["descent"] = root.get("descent") or {"sequence": root["snapshot"], "beforeLoss": ""}
    roots.append(root)
for root in sorted(roots, key=lambda root: (root["name"]["volume"], root["descent"]["sequence"])):
    loss = root["descent"]["beforeLoss"]
    notes = [f"may lack data lost after {loss}"] if loss else []
    if len(sys.argv) == 3:
        print(root["name"]["id"], root["volumeName"], root["sizeBytes"], root["name"]["volume"], *notes)
    elif sys.argv[4] in (root["volumeName"], root["name"]["volume"]):
        for note in notes:
            print("warning: this backup", note, file=sys.stderr)
        with open(sys.argv[5], "xb") as image:
            if root["top"]:
                write(image, 2, 0, root["top"]["hash"], root["top"]["generation"])
            image.truncate(root["sizeBytes"])
        sys.exit()
if len(sys.argv) > 3:
    sys.exit("there is no such backup")
