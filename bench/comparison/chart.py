"""The chart: a panel of bars for each main row of the table, as SVG for light and dark pages."""

from html import escape

from bench.comparison.metrics import SECTIONS, Metric
from bench.comparison.options import PRODUCTS
from bench.comparison.results import Results, Series

MARGIN, COLUMNS, PANEL_WIDTH, PANEL_GAP = 20, 2, 400, 20
NAME_WIDTH, BAR_WIDTH, ROW_HEIGHT, BAR_HEIGHT = 84, 215, 20, 14
WIDTH = 2 * MARGIN + COLUMNS * PANEL_WIDTH + (COLUMNS - 1) * PANEL_GAP
# It has its own background, because a page's theme need not be the one that the browser reports.
STYLE = """
svg { --page: #ffffff; --ink: #1f2328; --faint: #59636e; --koi: #d9530b; --rival: #8c959f; }
@media (prefers-color-scheme: dark) {
  svg { --page: #0d1117; --ink: #e6edf3; --faint: #9198a1; --koi: #f0883e; --rival: #6e7681; }
}
text { font: 13px system-ui, sans-serif; fill: var(--ink); }
.page { fill: var(--page); }
.section { font-size: 16px; font-weight: 700; }
.title { font-weight: 600; }
.note { fill: var(--faint); }
.koi { fill: var(--koi); stroke: var(--koi); }
.rival { fill: var(--rival); stroke: var(--rival); }
.endless { fill-opacity: 0.25; stroke-dasharray: 4 3; }
line { stroke: var(--rival); stroke-width: 0.5; }
"""


def text(x: float, y: float, content: str, style: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" class="{style}">{escape(content)}</text>'


def bar(x: int, y: int, metric: Metric, name: str, series: Series, scale: float) -> list[str]:
    style, figure = "koi" if name == "koi" else "rival", metric.figure(series)
    if series.unhealed:
        width, label, style = float(BAR_WIDTH), metric.endless, f"{style} endless"
    elif figure is None:
        width, label = 0, "failed"
    else:
        width, label = BAR_WIDTH * figure / scale, metric.format(figure)
    left, baseline = x + NAME_WIDTH, y + BAR_HEIGHT - 2
    return [
        text(x, baseline, name),
        f'<rect x="{left}" y="{y}" width="{width:.1f}" height="{BAR_HEIGHT}" class="{style}"/>',
        text(left + width + 6, baseline, label),
    ]


def panel(x: int, y: int, metric: Metric, products: dict[str, Series]) -> list[str]:
    scale = max(metric.figure(series) or 0 for series in products.values()) or 1
    if any(series.unhealed for series in products.values()):
        scale *= 2  # a bar with an end stays shorter than one without
    title = metric.label[0].upper() + metric.label[1:] + (" (more is better)" * metric.more_is_better)
    elements = [text(x, y + 12, title, "title")]
    for row, name in enumerate(sorted(products, key=PRODUCTS.index), 1):
        elements += bar(x, y + row * ROW_HEIGHT, metric, name, products[name], scale)
    return elements


def without_baseline(metric: Metric, results: Results) -> dict[str, Series]:
    return {name: series for name, series in metric.by_product(results).items() if name in PRODUCTS}


def render(results: Results) -> str:
    note = "Medians; for two masters the longest time. Shorter is better. Each panel has its own scale."
    elements, y = [text(MARGIN, MARGIN + 8, note, "note")], MARGIN + 22
    for title, metrics in SECTIONS.items():
        panels = [
            (each, found) for each in metrics if each.charted and (found := without_baseline(each, results))
        ]
        if not panels:
            continue
        elements.append(text(MARGIN, y + 16, title, "section"))
        elements.append(f'<line x1="{MARGIN}" x2="{WIDTH - MARGIN}" y1="{y + 24}" y2="{y + 24}"/>')
        y += 34
        for first in range(0, len(panels), COLUMNS):
            row = panels[first : first + COLUMNS]
            for column, (metric, products) in enumerate(row):
                elements += panel(MARGIN + column * (PANEL_WIDTH + PANEL_GAP), y, metric, products)
            y += ROW_HEIGHT * (1 + max(len(products) for _, products in row)) + 10
    height = y + MARGIN // 2
    size = f'width="{WIDTH}" height="{height}"'
    head = [
        f'<svg xmlns="http://www.w3.org/2000/svg" {size} viewBox="0 0 {WIDTH} {height}" role="img">',
        "<title>koi beside keepalived, Pacemaker, etcd and Patroni</title>",
        f"<style>{STYLE}</style>",
        f'<rect {size} rx="6" class="page"/>',
    ]
    return "\n".join([*head, *elements, "</svg>\n"])
