"""Waits for a program that must remove its own daemons and namespaces, such as a benchmark."""

import subprocess


def read_to_end(process: subprocess.Popen[str]) -> tuple[str, str]:
    """Wakes every second, because a signal that arrives just before a system call does not end it."""
    while True:
        try:
            return process.communicate(timeout=1)
        except subprocess.TimeoutExpired:
            continue


def finish(process: subprocess.Popen[str]) -> subprocess.CompletedProcess[str]:
    """At an interrupt it sends SIGTERM and waits; `subprocess.run` would send SIGKILL."""
    try:
        output, errors = read_to_end(process)
    except KeyboardInterrupt:
        process.terminate()
        process.communicate()
        raise
    return subprocess.CompletedProcess(process.args, process.returncode, output, errors)
