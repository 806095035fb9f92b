"""Converts the Markdown that forges read into the stricter dialect of MkDocs."""

import re
from collections.abc import Callable

ITEM = re.compile(r" *(?:[-*]|\d+\.) +")
CODE = re.compile(r"`[^`]*`")
CODE_OR_LINK = re.compile(r"`[^`]*`|\]\(([^)\s]+)\)")


def convert(text: str, relink: Callable[[str], str]) -> str:
    """MkDocs needs four spaces for each level of a list, and a blank line between an item and other text."""
    lines = [""]
    margins: list[int] = []  # the column of the text in each open list item
    fenced = in_items = False
    for line in text.splitlines():
        if not line.strip():
            lines.append("")
            in_items = False
            continue
        indent = len(line) - len(line.lstrip(" "))
        if not fenced and (not lines[-1] or ITEM.match(line)):
            margins = [margin for margin in margins if margin <= indent]
        margin = min(indent, margins[-1]) if margins else 0
        new = "    " * len(margins) + line[margin:]
        if line.lstrip().startswith("```"):
            fenced, in_items = not fenced, False
        elif not fenced and indent - margin < 4:
            new = convert_spans(new, relink)
            if item := ITEM.match(line):
                if lines[-1] and not in_items:
                    lines.append("")
                margins.append(item.end())
                in_items = True
        lines.append(new)
    return "\n".join(lines[1:]) + "\n"


def convert_spans(line: str, relink: Callable[[str], str]) -> str:
    if line.lstrip().startswith("|"):  # MkDocs would print the backslash that a forge needs here
        line = CODE.sub(lambda code: code[0].replace("\\|", "|"), line)
    return CODE_OR_LINK.sub(lambda found: f"]({relink(found[1])})" if found[1] else found[0], line)
