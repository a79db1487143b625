"""Interval arithmetic on Ints, for `meshc.ranges.analysis`."""

Interval = tuple[int, int]

INT_MIN = -(2**63)
INT_MAX = 2**63 - 1
FULL: Interval = (INT_MIN, INT_MAX)
# The empty interval.
EMPTY: Interval = (INT_MAX, INT_MIN)

# No collection or string comes near this size. A range can, because it uses no memory.
SIZE: Interval = (0, 2**48)


def fits(interval: Interval) -> bool:
    return interval[0] >= INT_MIN and interval[1] <= INT_MAX


def combine(op: str, a: Interval, b: Interval) -> Interval:
    """Return the interval of `x op y` before wrapping, for `x` in `a` and `y` in `b`."""
    if op == "+":
        return a[0] + b[0], a[1] + b[1]
    if op == "-":
        return a[0] - b[1], a[1] - b[0]
    if op == "*":
        corners = (a[0] * b[0], a[0] * b[1], a[1] * b[0], a[1] * b[1])
        return min(corners), max(corners)
    if op == "%":
        bound = max(abs(b[0]), abs(b[1])) - 1
        low = 0 if a[0] >= 0 else -min(bound, -a[0])
        high = 0 if a[1] <= 0 else min(bound, a[1])
        return low, high
    # Division truncates and never increases the magnitude, except for MIN / -1, which wraps.
    if b[0] > 0:
        low = a[0] // b[1] if a[0] >= 0 else -(-a[0] // b[0])
        return low, a[1] // b[0] if a[1] >= 0 else -(-a[1] // b[1])
    bound = max(abs(a[0]), abs(a[1]))
    return -bound, bound


def after_wrap(interval: Interval) -> Interval:
    return interval if fits(interval) else FULL


def meet(a: Interval | None, b: Interval | None) -> Interval | None:
    """Return the intersection of two intervals, or None if it is empty."""
    if a is None or b is None:
        return None
    low, high = max(a[0], b[0]), min(a[1], b[1])
    return (low, high) if low <= high else None


_THRESHOLDS = (0, 2**8, 2**16, 2**31, 2**32, 2**48, 2**53, 2**62)
_UPPER = (-1, *_THRESHOLDS, INT_MAX)
_LOWER = (*(-n for n in reversed(_THRESHOLDS)), 1)


def widen_interval(before: Interval, grown: Interval) -> Interval:
    """Widen with thresholds: move each bound that grew since `before` to the next threshold."""
    low, high = grown
    if low < before[0]:
        low = max((n for n in _LOWER if n <= low), default=INT_MIN)
    if high > before[1]:
        high = min(n for n in _UPPER if n >= high)
    return low, high


def restrict_interval(op: str, of: Interval, other: Interval) -> Interval | None:
    """Restrict `of` to the numbers `x` with `x op y` for some `y` in `other`. None means empty."""
    low, high = of
    if op == "<":
        high = min(high, other[1] - 1)
    elif op == "<=":
        high = min(high, other[1])
    elif op == ">":
        low = max(low, other[0] + 1)
    elif op == ">=":
        low = max(low, other[0])
    elif op == "==":
        low, high = max(low, other[0]), min(high, other[1])
    elif other[0] == other[1]:
        if low == other[0]:
            low += 1
        if high == other[0]:
            high -= 1
    return (low, high) if low <= high else None
