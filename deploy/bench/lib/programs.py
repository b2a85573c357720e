"""Runs programs for the benchmarks in Python, and waits for conditions. A failure ends the benchmark."""

import os
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, NoReturn

LIB = Path(__file__).resolve().parent
SANDRIFT = os.environ.get("SANDRIFT", str(LIB.parents[1] / "bin/sandrift"))


def fail(reason: str) -> NoReturn:
    raise SystemExit(f"{Path(sys.argv[0]).name}: {reason}")


def until(what: str, condition: Callable[[], Any], seconds: float = 600, pause: float = 0.2) -> Any:
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        if found := condition():
            return found
        time.sleep(pause)
    fail(f"waited in vain for {what}")


def run(*command: str) -> str:
    ended = subprocess.run(command, capture_output=True, text=True, check=False)
    if ended.returncode:
        fail(f"{command[0]} has failed: {ended.stdout}{ended.stderr}")
    return ended.stdout


def java(*arguments: str) -> list[str]:
    """The command that runs a class or a source file with the jars of the measured installation."""
    jars = Path(SANDRIFT).resolve().parents[1] / "lib"
    if not jars.is_dir():
        jars = LIB.parents[1] / "target/sandrift/lib"
    options = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", f"{jars}/*"]
    logging = ["-Dsandrift.log=ERROR", "-Dlogback.configurationFile=sandrift-logging.xml"]
    return ["java", *options, *logging, *arguments]
