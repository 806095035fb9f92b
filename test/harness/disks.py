"""File systems on loop devices, which a test can stall."""

import contextlib
import os
import shutil
import subprocess
import unittest
from collections.abc import Iterator
from pathlib import Path


def require() -> None:
    tools = shutil.which("mkfs.ext4") and shutil.which("fsfreeze")
    if not (tools and os.geteuid() == 0 and Path("/dev/loop-control").exists()):
        raise unittest.SkipTest("missing: root, mkfs.ext4, fsfreeze or loop devices")


@contextlib.contextmanager
def mounted(option: str, source: Path, target: Path) -> Iterator[Path]:
    subprocess.run(["mount", "-o", option, source, target], check=True)
    try:
        yield target
    finally:
        subprocess.run(["umount", "--lazy", target], check=True)


def new(image: Path, target: Path, size: str, *options: str) -> contextlib.AbstractContextManager[Path]:
    """A context in which a new file system is mounted. The options are those of mkfs.ext4."""
    target.mkdir()
    image.touch()
    subprocess.run(["mkfs.ext4", "-q", "-E", "assume_storage_prezeroed=1", *options, image, size], check=True)
    return mounted("loop", image, target)


@contextlib.contextmanager
def frozen(mount: Path) -> Iterator[None]:
    """The shell thaws the mount when its input ends, so also if the test is killed."""
    assert mount.is_mount()
    script = 'trap "" PIPE; fsfreeze --freeze "$0" && echo && timeout 150 cat; fsfreeze --unfreeze "$0"'
    with subprocess.Popen(
        ["sh", "-c", script, mount], stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True
    ) as shell:
        assert shell.stdout and shell.stdout.readline() == b"\n"
        yield


def waits(pid: int) -> bool:
    """Whether this process is in an uninterruptible sleep."""
    return "\nState:\tD" in Path(f"/proc/{pid}/status").read_text(encoding="utf-8")
