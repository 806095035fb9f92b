"""The report, as text or Markdown: the table, the targets, and how each part was run."""

import textwrap
from collections.abc import Sequence

from bench.comparison.build import is_baseline
from bench.comparison.metrics import SECTIONS, Metric
from bench.comparison.options import PRODUCTS, product_of
from bench.comparison.regressions import TOLERANCE, regressions
from bench.comparison.results import Results, Series
from bench.comparison.targets import verdicts

LEGEND = (
    "Medians, with the range and the number of runs; for two masters the longest time. CPU is of one core. "
    'An outage is the longest time without an answer. "Behind" names the rivals whose figure is better. '
    "keepalived has no leader, so its figures are repeated in those rows."
)


def cell(metric: Metric, series: Series) -> str:
    figure, count = metric.figure(series), len(series.values)
    if series.unhealed:
        text = f"{metric.endless} ({series.unhealed} of {series.unhealed + count})"
    elif figure is None:
        return f"failed ({len(series.failures)})"
    elif metric.is_overlap():
        overlaps = sum(value > 0 for value in series.values)
        text = f"{metric.format(figure)} ({overlaps} of {count})"
    elif count > 1:
        low, high = (metric.format(pick(series.values)).split()[0] for pick in (min, max))
        text = f"{metric.format(figure)} ({low}-{high}, n={count})"
    else:
        text = metric.format(figure)
    return text + (f", {len(series.failures)} failed" if series.failures else "")


def better_rivals(metric: Metric, products: dict[str, Series]) -> list[str]:
    if "koi" not in products:
        return []
    ours = metric.cost(products["koi"])
    return [name for name, series in products.items() if not is_baseline(name) and metric.cost(series) < ours]


def column_names(results: Results) -> list[str]:
    measured = {name for part in results.parts.values() for each in part.metrics.values() for name in each}
    return sorted(measured, key=lambda name: (PRODUCTS.index(product_of(name)), name))


def figures(results: Results, markdown: bool) -> list[Sequence[str]]:
    columns = column_names(results)
    rows: list[Sequence[str]] = [("", *columns, "koi is behind")]
    for title, metrics in SECTIONS.items():
        section = []
        for metric in metrics:
            if products := metric.by_product(results):
                cells = (cell(metric, products[name]) if name in products else "" for name in columns)
                label = metric.label if markdown else f"  {metric.label}"
                section.append((label, *cells, ", ".join(better_rivals(metric, products))))
        if section:
            rows += [(f"**{title}**" if markdown else title, *[""] * (len(columns) + 1)), *section]
    return rows


def layout(rows: Sequence[Sequence[str]], markdown: bool) -> str:
    if markdown:
        lines = ["| " + " | ".join(row) + " |" for row in rows]
        return "\n".join([lines[0], "|---" * len(rows[0]) + "|", *lines[1:]])
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return "\n".join("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)


def slower_rows(results: Results, baseline: str, markdown: bool) -> str:
    title = f"over {100 * TOLERANCE:g} % worse than {baseline}"
    rows = [
        (row.label, cell(row.metric, row.ours), cell(row.metric, row.before), row.ratio(), row.evidence())
        for row in regressions(results, baseline)
    ]
    return layout([(title, "koi", baseline, "ratio", ""), *rows], markdown) if rows else f"No row is {title}."


def notes(results: Results) -> list[str]:
    configurations: dict[str, list[str]] = {}
    for name, part in results.parts.items():
        for product, text in part.configurations.items():
            configurations.setdefault(f"{product}: {text}", []).append(name)
    skips = {f"{name}: {why}" for part in results.parts.values() for name, why in part.skipped.items()}
    return [
        *(f"{text} (in {', '.join(parts)})." for text, parts in configurations.items()),
        *(f"Part {name}: {part.method} Measured on {part.machine}." for name, part in results.parts.items()),
        *(f"SKIPPED: {skip}" for skip in sorted(skips)),
        *(f"FAILED: {failure}" for failure in results.failures()),
    ]


def render(results: Results, markdown: bool) -> str:
    targets = [("koi's targets", "target", "measured", ""), *verdicts(results)]
    items = (
        textwrap.fill(f"- {note}", 110, subsequent_indent="  ", break_on_hyphens=False)
        for note in notes(results)
    )
    blocks = (layout(figures(results, markdown), markdown), textwrap.fill(LEGEND, 110))
    slower = (slower_rows(results, name, markdown) for name in column_names(results) if is_baseline(name))
    return "\n\n".join([*blocks, *slower, layout(targets, markdown), "\n".join(items)])
