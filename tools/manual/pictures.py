"""bin/docs --pictures: runs both demos, and writes the README's recording and screenshot."""

import re
import shutil
import subprocess
import sys
import textwrap
from html import escape
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
RECORDING = ROOT / "docs/images/demo.svg"
SCREENSHOT = ROOT / "docs/images/dashboard.png"

COLUMNS, ROWS, LINE_HEIGHT, MARGIN, WIDTH = 108, 24, 18, 14, 880
# A failover is too quick to read, so the replay has its own pace. The lines state the measured times.
LINE_SECONDS, CHAPTER_SECONDS, END_SECONDS = 0.07, 1.5, 6.0
CHAPTER = re.compile(r"Run |Insert |Start |Kill |\$ ")
COLOURS = {
    CHAPTER: "#79c0ff",
    re.compile(r"OK:|  (writes succeed|rows |write outage)"): "#7ee787",
}


def animation(output: str) -> str:
    """An SVG terminal in which the lines appear one by one. It needs no script, so forges play it."""
    texts: list[str] = []
    times: list[float] = []
    now, still = 0.0, 0
    for line in output.splitlines():
        colour = next((value for pattern, value in COLOURS.items() if pattern.match(line)), "#d0d7de")
        if CHAPTER.match(line) and texts:
            now += CHAPTER_SECONDS
        for row in textwrap.wrap(line, COLUMNS, subsequent_indent=" " * 21) or [""]:
            baseline = (len(texts) + 1) * LINE_HEIGHT - 5
            texts.append(f'<text y="{baseline}" fill="{colour}">{escape(row)}</text>')
            times.append(now)
            now += LINE_SECONDS
        if "write outage" in line:
            still = len(texts)
    total = now + END_SECONDS

    def scrolled_to(rows: int) -> str:
        return f"transform:translateY({(ROWS - rows) * LINE_HEIGHT}px)"

    frames = [f"{100 * at / total:.2f}%{{{scrolled_to(rows)}}}" for rows, at in enumerate(times, 1)]
    height = ROWS * LINE_HEIGHT
    return "\n".join(
        [
            f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height + 2 * MARGIN}"'
            f' viewBox="0 0 {WIDTH} {height + 2 * MARGIN}" xml:space="preserve">',
            "<title>The output of bin/demo --postgres</title>",
            "<style>text{font:13px 'DejaVu Sans Mono',Menlo,Consolas,monospace;white-space:pre}",
            f"g{{{scrolled_to(still)};animation:play {total:.1f}s step-end infinite}}",
            "@media (prefers-reduced-motion){g{animation:none}}",
            f"@keyframes play{{{''.join(frames)}}}</style>",
            '<rect width="100%" height="100%" rx="8" fill="#0d1117"/>',
            f'<svg x="{MARGIN}" y="{MARGIN}" height="{height}"><g>',
            *texts,
            "</g></svg></svg>\n",
        ]
    )


def main() -> None:
    if missing := [name for name in ("chromium", "npm") if not shutil.which(name)]:
        sys.exit(f"bin/docs: the pictures need {' and '.join(missing)}")
    subprocess.run([ROOT / "test/browser/install"], check=True)
    story = subprocess.check_output([ROOT / "bin/demo", "--postgres"], text=True)
    story = story[story.index("koi: ") : story.index("\nStopped;")]
    RECORDING.write_text(animation(f"$ bin/demo --postgres\n{story}"), encoding="utf-8")
    output = subprocess.check_output([ROOT / "bin/demo", "--keep"], text=True)
    (folder,) = re.findall(r"demo --stop (.+)", output)
    try:
        url = re.findall(r"http://\S+#token=\S+", output)[0]
        subprocess.run(["node", ROOT / "test/browser/screenshot.mjs", url, SCREENSHOT], check=True)
    finally:
        subprocess.run([ROOT / "bin/demo", "--stop", folder], check=True)
    print(f"Wrote {RECORDING.relative_to(ROOT)} and {SCREENSHOT.relative_to(ROOT)}")


if __name__ == "__main__":
    main()
