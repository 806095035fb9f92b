"""Follows a page of the manual on Debian machines, as docs/internals/manual.md describes."""

import os
import re
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from harness.debian import ROOT, deb, run

BLOCK = re.compile(r"^```(sh|console)\n(.*?)^```\n(?:\n```text\n(.*?)^```\n)?", re.MULTILINE | re.DOTALL)
COMMAND = re.compile(r"^.*<<END\n(?:.*\n)*?END$|^[^#\n](?:.*&&\n)*.*$", re.MULTILINE)
# These change nothing, so a reader who was too quick repeats them.
QUESTION = re.compile(r'koi (status|why|failovers|doctor)[^&]*$|curl |psql \S+ -Atc "SELECT')
# Exit code 4 reports a state of the cluster, which the page may be about.
REPORTS = ("koi status", "koi why", "koi doctor", "koi doctor -o wide")
REWRITE = os.environ.get("KOI_REWRITE") == "1"


def shapes(output):
    """The lines without what differs between two runs: numbers, ages, and which node has which role."""
    text = re.sub(r"\n {9,}", " ", output)  # where a table's cell is folded depends on its numbers
    text = re.sub(r"\d+(\.\d+)? ?(ms|s|min)\b( \d+ s\b)?( ago)?|\bleader(?=  )|just now", "0", text)
    text = re.sub(r"\b[abc]\b", "NODE", re.sub(r"\d+", "0", text))
    return {" ".join(line.split()) for line in text.splitlines()} - {""}


def shows(sample, output):
    return bool(sample) and shapes(sample) <= shapes(output)


@dataclass
class Step:
    hosts: list[str]
    commands: list[str]
    sample: str | None
    source: str


def parse_step(block):
    kind, text, sample = block.groups()
    place = re.match(r"# on (.*)", text)
    commands = COMMAND.findall(text) if kind == "sh" else re.findall(r"(?m)^\$ (.*)", text)
    return Step(re.split(r", | and ", place[1]) if place else [], commands, sample, block[0])


class Walkthrough:
    """`machines` has a Container for each host name. `edit` changes the page's text before it is followed.

    `package` is the .deb that the machines hold, if that is not this checkout's.
    """

    def __init__(self, page, machines, edit=lambda text: text, package=None):
        self.package = package
        self.file, self.machines, self.tokens = ROOT / "docs" / page, machines, []
        self.rest = edit(self.file.read_text(encoding="utf-8"))

    def until(self, words):
        """Runs the commands before these words, which ask the reader for something that is no command."""
        before, found, self.rest = self.rest.partition(words)
        assert found, f"{self.file} does not say: {words}"
        self.follow(before)
        return self

    def finish(self):
        self.follow(self.rest)
        self.rest = ""

    def follow(self, text):
        for step in map(parse_step, BLOCK.finditer(text)):
            if "# in koi's source tree" in step.source:
                self.check_copies(step.commands)
                continue
            running = [name for name, machine in self.machines.items() if machine.init]
            for host in step.hosts or running[:1]:
                for command in step.commands[:-1]:
                    self.run(host, command, None)
                output = self.run(host, step.commands[-1], None if REWRITE else step.sample)
            if REWRITE and step.sample is not None and not shows(step.sample, output):
                commands = step.source.partition("```text\n")[0]
                page = self.file.read_text(encoding="utf-8")
                new = f"{commands}```text\n{re.sub(r'(?m) +$', '', output.rstrip())}\n```\n"
                self.file.write_text(page.replace(step.source, new), encoding="utf-8")

    def check_copies(self, commands):
        """The machines have no sshd and already hold the package, so `scp` compares instead of copying."""
        build, copy = commands
        assert build == "bin/package", build  # deb() runs it once for all tests
        with tempfile.TemporaryDirectory() as tree:
            Path(tree, "build").mkdir()
            Path(tree, "build/dist").symlink_to((self.package or deb()).parent)
            for name, machine in self.machines.items():
                Path(tree, f"root@{name}:").symlink_to(machine.home)
            run("sh", "-ec", 'scp() { cmp "$1" "$2/${1##*/}"; }; ' + copy, cwd=tree)

    def run(self, host, command, sample):
        line = command.replace("TOKEN", self.tokens.pop(0)) if "TOKEN" in command else command
        end = time.monotonic() + 120
        while True:
            done = self.machines[host].attempt(line)
            succeeded = done.returncode == 0 or (done.returncode == 4 and command in REPORTS)
            if succeeded and (sample is None or shows(sample, done.stdout)):
                self.tokens += dict.fromkeys(re.findall(r"koi1-[\w-]+", done.stdout))
                return done.stdout
            fault = "differs from the page" if succeeded else f"ended with {done.returncode}"
            repeats = (QUESTION.match(command) or "try again in" in done.stdout) and time.monotonic() < end
            assert repeats, f"{self.file.name}: `{command}` on {host} {fault}:\n{done.stdout}"
            time.sleep(1)
