"""What was measured, by part, and its JSON form."""

import json
import math
import statistics
from dataclasses import asdict, dataclass, field
from pathlib import Path

FORMAT = 1


@dataclass
class Series:
    """The runs of one measurement of one product. A failed run has no value."""

    values: list[float] = field(default_factory=list)
    failures: list[str] = field(default_factory=list)
    unhealed: int = 0  # runs in which two masters lasted until the fault was repaired, or a client hung

    def add(self, value: float) -> None:
        if value == math.inf:
            self.unhealed += 1
        else:
            self.values.append(value)

    def median(self) -> float | None:
        return statistics.median(self.values) if self.values else None


@dataclass
class Part:
    machine: str = ""
    method: str = ""
    seconds: float = 0.0  # of observation, where a target depends on it
    connections: int = 0  # likewise
    configurations: dict[str, str] = field(default_factory=dict)
    skipped: dict[str, str] = field(default_factory=dict)
    metrics: dict[str, dict[str, Series]] = field(default_factory=dict)

    def series(self, metric: str, product: str) -> Series:
        return self.metrics.setdefault(metric, {}).setdefault(product, Series())


@dataclass
class Results:
    parts: dict[str, Part] = field(default_factory=dict)

    def by_product(self, metric: str) -> dict[str, Series]:
        return next((part.metrics[metric] for part in self.parts.values() if metric in part.metrics), {})

    def failures(self) -> list[str]:
        return [
            f"{product}, {metric}: {failure}"
            for part in self.parts.values()
            for metric, products in part.metrics.items()
            for product, series in products.items()
            for failure in series.failures
        ]

    def save(self, path: Path) -> None:
        path.write_text(json.dumps({"format": FORMAT, **asdict(self)}, indent=1) + "\n")

    def load(self, path: Path) -> None:
        """Each part of the file replaces the part of that name. Raises OSError or ValueError."""
        try:
            saved = json.loads(path.read_text())
            if saved["format"] != FORMAT:
                raise ValueError(f"format {saved['format']}, expected {FORMAT}")
            for name, fields in saved["parts"].items():
                metrics = {
                    metric: {product: Series(**series) for product, series in products.items()}
                    for metric, products in fields.pop("metrics").items()
                }
                self.parts[name] = Part(**fields, metrics=metrics)
        except (AttributeError, KeyError, TypeError, ValueError) as error:
            raise ValueError(f"{path} is not a file of bench/rivals --save: {error}") from error
