"""Prints the size of the manual in ROOT/docs. It counts words as `wc -w` does, including markup."""

import re
import sys
from collections import Counter
from pathlib import Path

# Tests write the text between two markers, or from one marker to the end of the page.
GENERATED = re.compile(
    r"<!-- (\w+): begin -->.*?<!-- \1: end -->|<!-- (?:Written by \w+Test|\w+Test writes the rest).*",
    re.DOTALL,
)
OTHER_PARTS = ("safety", "internals", "generated")


def count(docs: Path) -> Counter[str]:
    """Returns the hand-written words of each folder or top page, and the generated words of all."""
    words: Counter[str] = Counter()
    for page in sorted(docs.rglob("*.md")):
        text = page.read_text(encoding="utf-8")
        part = page.relative_to(docs).parts[0].removesuffix(".md")
        written = len(GENERATED.sub("", text).split())
        words["index" if part == "README" else part] += written
        words["generated"] += len(text.split()) - written
    return words


def main(root: Path) -> None:
    words = count(root / "docs")
    rows = {f"  {part}": number for part, number in words.items() if part not in OTHER_PARTS}
    rows["hand-written for users"] = sum(rows.values())
    rows |= {part: words[part] for part in OTHER_PARTS}
    rows["words in all"] = sum(words.values())
    for name, number in rows.items():
        print(f"{number:8,}  {name}")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
