"""Samples the resources of the long-lived nodes between the rounds of `bin/chaos --soak`."""

import time
from collections import Counter
from pathlib import Path

from chaos import resources, usage
from chaos.soak_rounds import RESTARTED_NODE
from chaos.stage import Broken, Stage
from chaos.workload import HTTP_PORT

SETTINGS = f'api {{\n  listen "127.0.0.1:{HTTP_PORT}"\n}}\n'
HEAP_SAMPLES = 12
# Between two rounds: it keeps a soak light enough to run beside other work.
REST_SECONDS = 4.0
PARTS = ("daemon", "guard 0", "guard 1", "launcher")


class Soak:
    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self.nodes = [name for name in stage.names if name != RESTARTED_NODE]
        self.usage = usage.Usage()
        self.begin = time.monotonic()
        self.seconds = 0.0
        self.heap_samples = 0
        self.heaps: dict[str, list[Counter[str]]] = {name: [] for name in self.nodes}
        self.attached: set[int] = set()

    def sample(self) -> None:
        """While the cluster is healthy."""
        self.seconds = time.monotonic() - self.begin
        children = resources.child_counts()
        for name in self.nodes:
            found, folder = self.stage.processes(name), self.stage.machine(name).folder
            for part in PARTS:
                if len(found[part]) != 1:
                    continue  # it is being replaced, or has forked a script that looks like it
                memory = resources.JVM_MEMORY if part == "daemon" else resources.NATIVE_MEMORY
                self.usage.pids[name, part].add(found[part][0])
                self.record(name, part, resources.of_process(found[part][0], memory, children))
            self.record(name, "node", resources.of_folders(folder / "state", folder / "run"))
            if self.stage.cgroup:
                count = resources.cgroup_count(self.stage.cgroup.folder / name)
                self.record(name, "node", {resources.CGROUPS: count})
        due = 1 + int(HEAP_SAMPLES * self.seconds / (self.stage.options.minutes * 60))
        if self.heap_samples < due:
            self.heap_samples = due
            for name in self.nodes:
                self.sample_heap(name)

    def record(self, node: str, part: str, values: dict[resources.Resource, int]) -> None:
        self.usage.record(self.seconds, node, part, values)

    def sample_heap(self, node: str) -> None:
        pid = self.stage.machine(node).process.pid
        try:
            if (jcmd := resources.jcmd_of(pid)) is None:
                return
            self.attached.add(pid)
            objects = resources.live_objects(jcmd, pid)
        except OSError as error:
            raise Broken(f"the heap of {node} cannot be measured: {error}") from error
        self.heaps[node].append(objects)
        self.record(node, "daemon", {resources.LIVE_HEAP: objects.total()})

    def rows(self) -> list[usage.Row]:
        return self.usage.rows(self.seconds)

    def violations(self) -> list[str]:
        return [text for row in self.rows() if (text := row.violation()) is not None]

    def text(self) -> str:
        lines = [usage.text(self.rows())]
        for node, heaps in self.heaps.items():
            if heaps:
                grown = usage.largest_growth(heaps[len(heaps) // 4], heaps[-1], 4)
                lines.append(f"Live heap of {node} since the warm-up: {grown or 'no class grew'}")
            else:
                lines.append(f"The live heap of {node} was not measured: its Java installation has no jcmd.")
        return "\n".join(lines)

    def keep(self, folder: Path) -> None:
        (folder / "resources.csv").write_text(self.usage.csv(), encoding="utf-8")
        growth = [
            f"{node}: {usage.largest_growth(heaps[len(heaps) // 4], heaps[-1], 60)}\n"
            for node, heaps in self.heaps.items()
            if heaps
        ]
        (folder / "heap-growth.txt").write_text("".join(growth).replace(", ", "\n   "), encoding="utf-8")

    def close(self) -> None:
        for pid in self.attached:
            resources.attach_socket(pid).unlink(missing_ok=True)
