"""Compares a JSON answer with a frozen one: fields may be added, but none may go or change its type."""

# Programs branch on these, and the same request always gives the same value.
SAME_VALUE = {"code", "refusal", "verdict", "valid", "value", "key", "names"}

# Whether these are null or empty depends on timing or on the host.
MAY_BE_EMPTY = {
    "about", "address", "ageMillis", "action", "epoch", "group", "heardMillis", "lossPercent", "next", "node",
    "problems", "roundTripMicros", "service", "since", "tookMillis", "untilMillis", "warnings",
}  # fmt: skip


def differences(frozen, current):
    """What a program that reads `frozen` would miss in `current`, one line each."""
    return sorted(set(compare([frozen], [current], "$", "")))


def compare(frozen, current, path, field):
    """Each argument lists all values at this path: arrays are compared without regard to order and length."""
    if field in SAME_VALUE and not path.startswith("$.output[].keys") and frozen != current:
        yield f"{path}: {current} instead of {frozen}"
    expected = {type(value) for value in frozen}
    if expected == {type(None)}:
        return  # the type is unknown
    allowed = expected | {type(None)} if field in MAY_BE_EMPTY else expected
    for kind in {type(value) for value in current} - allowed:
        yield f"{path}: unexpected type {kind.__name__}"
    objects = [[value for value in side if isinstance(value, dict)] for side in (frozen, current)]
    for name in {name for each in objects[0] for name in each}:
        if any(name not in each for each in objects[1]):
            yield f"{path}.{name}: missing"
        elif objects[1]:
            old, new = ([each[name] for each in side if name in each] for side in objects)
            yield from compare(old, new, f"{path}.{name}", name)
    old, new = (
        [item for each in side if isinstance(each, list) for item in each] for side in (frozen, current)
    )
    if old and new:
        yield from compare(old, new, f"{path}[]", "")
    elif old and field not in MAY_BE_EMPTY:
        yield f"{path}: empty"
