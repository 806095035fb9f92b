"""Finds the tests whose full name contains a text, and makes parts that run only those.

Full names are those that the runner prints: `dev.koi.core.tenure.TenureTest.method` for Java, and
`daemon/test_reload.ReloadTest.test_method` for Python.
"""

import re
import shlex
from dataclasses import replace
from functools import cache
from pathlib import Path

from harness import tiers

from runner.plan import ROOT, Part, Step, modules

JAVA_METHOD = re.compile(r"@(?:\w*Test|Property|Example|TestFactory)\b.*?\n +[\w<>?, ]+ (\w+)\(", re.DOTALL)
IMPORT_FOLDERS = ("test", "test/cluster", "test/package")  # as in pytest.ini


def java_patterns(name: str, file: Path) -> list[str]:
    """For Surefire's -Dtest."""
    package = file.parent.as_posix().rpartition("/src/test/java/")[2]
    qualified = f"{package.replace('/', '.')}.{file.stem}"
    if name in qualified:
        return [f"{package}/{file.stem}"]
    parents = [file.with_stem(name) for name in re.findall(r"class \w+ extends (\w+)", source(file))]
    methods = [
        name for each in (file, *parents) if each.exists() for name in JAVA_METHOD.findall(source(each))
    ]
    return [f"{package}/{file.stem}#{method}" for method in methods if name in f"{qualified}.{method}"]


def java_step(name: str) -> Step | None:
    files = [*ROOT.glob("*/src/test/java/**/*Test.java"), *ROOT.glob("*/*/src/test/java/**/*Test.java")]
    found = {file: patterns for file in sorted(files) if (patterns := java_patterns(name, file))}
    folders = sorted({str(file.relative_to(ROOT)).partition("/src/")[0] for file in found})
    words = [",".join(folders), ",".join(pattern for patterns in found.values() for pattern in patterns)]
    return Step("java", run=shlex.join(["named_tests", *words]), after="build") if found else None


@cache
def source(file: Path) -> str:
    return file.read_text(encoding="utf-8")


def with_imports(file: Path) -> set[Path]:
    found, unread = set(), [file]
    while unread:
        found.add(each := unread.pop())
        folders = (each.parent, *(ROOT / folder for folder in IMPORT_FOLDERS))
        for module in re.findall(r"(?m)^(?:from|import) ([\w.]+)", source(each)):
            files = {folder / f"{module.replace('.', '/')}.py" for folder in folders}
            unread += [imported for imported in files - found if imported.is_file()]
    return found


def may_match(name: str, file: Path) -> bool:
    """A class may inherit any method of an imported module. Only pytest knows which ones it does."""
    classes = re.findall(r"(?m)^class (\w+)", source(file))
    methods = {name for each in with_imports(file) for name in re.findall(r"def (test\w*)", source(each))}
    module = f"{file.parent.name}/{file.stem}"
    return name in module or any(name in f"{module}.{each}.{test}" for each in classes for test in methods)


def python_step(name: str, step: Step) -> Step | None:
    files = [file for file in modules(step.quick + step.slow) if may_match(name, ROOT / file)]
    files = [file for file in files if tiers.may_have_tests(ROOT / file, slow_tier=bool(step.slow))]
    if not files:
        return None
    return replace(step, quick=files if step.quick else [], slow=files if step.slow else [], only=name)


def narrow(name: str, part: Part) -> Part | None:
    """The Java tests belong to the part `quick` here, whatever their tags."""
    steps = [java_step(name)] if part.name == "quick" else []
    steps += [python_step(name, step) for step in part.steps]
    kept = [replace(step, after=None) for step in steps if step]
    needs_packages = any(step.quick or step.slow for step in kept)
    return replace(part, steps=kept, packages=part.packages if needs_packages else []) if kept else None
