"""Waits for a program that must remove its own daemons and namespaces, such as a benchmark."""

import subprocess


def finish(process: subprocess.Popen[str]) -> subprocess.CompletedProcess[str]:
    """At an interrupt it sends SIGTERM and waits; `subprocess.run` would send SIGKILL."""
    try:
        output, errors = process.communicate()
    except KeyboardInterrupt:
        process.terminate()
        process.communicate()
        raise
    return subprocess.CompletedProcess(process.args, process.returncode, output, errors)
