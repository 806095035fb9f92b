"""Reads test/plan.toml, whose first lines describe the keys."""

import shlex
import tomllib
from dataclasses import dataclass, field, fields
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MODULE_PREFIXES = ("test_", "slow_", "vm_")
STAGES = ("packages", "compiled", "build")


def modules(patterns: list[str]) -> list[str]:
    files = {file for pattern in patterns for file in ROOT.glob(pattern)}
    found = [file for file in files if file.suffix == ".py" and file.name.startswith(MODULE_PREFIXES)]
    return sorted(str(file.relative_to(ROOT)) for file in found)


@dataclass(frozen=True)
class Step:
    name: str
    quick: list[str] = field(default_factory=list)
    slow: list[str] = field(default_factory=list)
    under: str = ""
    timeout: int | None = None
    model: str = ""
    scenarios: list[str] = field(default_factory=list)
    seeds: int = 1
    run: str = ""
    after: str | None = None
    nice: bool = False
    skips: list[str] = field(default_factory=list)
    only: str = ""

    def __post_init__(self) -> None:
        if sum(map(bool, (self.quick, self.slow, self.model, self.scenarios, self.run))) != 1:
            raise ValueError(f"step {self.name} needs exactly one of quick, slow, model, scenarios and run")
        if self.after not in (None, *STAGES):
            raise ValueError(f"step {self.name}: after must be one of {', '.join(STAGES)}")
        for pattern in self.quick + self.slow:
            if not modules([pattern]):
                raise ValueError(f"step {self.name}: no module matches {pattern}")

    def command(self) -> str:
        if self.model:
            return f"needs spin bin/model --{self.model}"
        if self.scenarios:
            return shlex.join(["simulate", str(self.seeds), *self.scenarios])
        if self.run:
            return self.run
        options = ["--slow"] if self.slow else []
        options += [f"--timeout={self.timeout}"] if self.timeout else []
        options += [f"--name={self.only}"] if self.only else []
        return f"needs_pytest {self.under} test/run {shlex.join(options + modules(self.quick + self.slow))}"


@dataclass(frozen=True)
class Part:
    name: str
    about: str
    packages: list[str]
    steps: list[Step]
    minutes: float | None = None


def check_keys(table: dict[str, object], kind: type[Step] | type[Part]) -> None:
    """A text in place of a list would count as one pattern for each character, and `*` allows every skip."""
    types = {key.name: key.type for key in fields(kind) if key.name != "name"}
    for key, value in table.items():
        if key not in types:
            raise ValueError(f"unknown key {key}; expected one of {', '.join(types)}")
        if types[key] == list[str] and not isinstance(value, list):
            raise ValueError(f"{key} must be a list in brackets")


def expand(names: list[str], sets: dict[str, list[str]]) -> list[str]:
    lists = [expand(sets[name[1:]], sets) if name.startswith("@") else [name] for name in names]
    return sorted({name for each in lists for name in each})


def load() -> dict[str, Part]:
    name, parts = "", {}
    try:
        tables = tomllib.loads((ROOT / "test/plan.toml").read_text(encoding="utf-8"))
        sets = tables.pop("sets", {})
        for name, table in tables.items():
            check_keys(table, Part)
            for keys in table["steps"].values():
                check_keys(keys, Step)
            steps = [Step(step, **keys) for step, keys in table.pop("steps").items()]
            parts[name] = Part(name, packages=expand(table.pop("packages"), sets), steps=steps, **table)
    except (KeyError, TypeError, ValueError) as error:
        cause = f"{error} is missing" if isinstance(error, KeyError) else error
        raise SystemExit(f"test/plan.toml: {f'part {name}: ' if name else ''}{cause}") from error
    return parts
