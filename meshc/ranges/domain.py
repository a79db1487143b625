"""The abstract domain of interval analysis: an interval plus symbolic sums.

For an Int, the interval `low..high` bounds the value. For any other value, it bounds every Int that
the value contains, such as the elements of a list. A value that contains no Ints has the interval
`EMPTY`.

A value may also be described by alternative *sums*. A sum adds and subtracts the values of unknowns
(parameters, call results and accumulators; see `meshc.ranges.equations`) and a constant from a
small interval. For example, `i + 1` is `i + [1, 1]`. After a division, a value can also lie
*between* two alternatives: `(low + high) / 2` is between `low` and `high`.

Sums hold modulo 2^64, like Mesh's arithmetic, so they are valid whatever the interval of `i` is. A
"between" relation holds only if the operands do not wrap.
"""

from typing import NamedTuple

from meshc.ranges.intervals import (
    EMPTY,
    FULL,
    Interval,
    after_wrap,
    combine,
    fits,
)

# A remainder with a smaller magnitude needs no symbolic description.
_BOUNDED = 2**53
_MAX_SUMS = 6
_MAX_TERMS = 6


class Term(NamedTuple):
    """A term of a sum: `sign` (1 or -1) times the value of `unknown`, which lies in `low..high`.

    `site` is the expression or name that has this value. Terms of one sum with the same site denote
    the same run-time value. A site of None denotes any value of the unknown, as for a list element.
    """

    unknown: int
    sign: int
    site: object
    low: int
    high: int


class Sum(NamedTuple):
    """A symbolic sum of `terms` and a constant in `low..high`."""

    terms: tuple[Term, ...]
    low: int
    high: int

    def interval(self) -> Interval:
        """Return the bounds of the sum before wrapping."""
        low, high = self.low, self.high
        for term in self.terms:
            if term.sign > 0:
                low, high = low + term.low, high + term.high
            else:
                low, high = low - term.high, high - term.low
        return low, high


class AbstractValue(NamedTuple):
    """An interval with optional alternative sums. `sums` is None if only the interval is known."""

    low: int
    high: int
    sums: tuple[Sum, ...] | None = None

    @property
    def interval(self) -> Interval:
        return self.low, self.high

    def alternatives(self) -> tuple[Sum, ...]:
        """Return the sums, or the interval as a single sum without terms."""
        return (Sum((), self.low, self.high),) if self.sums is None else self.sums


Value = AbstractValue | None
"""The abstract value of an expression. None (bottom) means that it never produces a value."""

ANYTHING = AbstractValue(*FULL)
NOTHING = AbstractValue(*EMPTY)


def number(value: int) -> AbstractValue:
    """Return the abstract value of an Int literal."""
    return AbstractValue(value, value)


def of_unknown(unknown: int, interval: Interval, site: object) -> AbstractValue:
    """Return the abstract value of an unknown that is read at `site`."""
    low, high = interval
    if low > high:
        return NOTHING
    return AbstractValue(low, high, (Sum((Term(unknown, 1, site, low, high),), 0, 0),))


def join(*values: Value) -> Value:
    """Return the join of abstract values, which also covers everything between them."""
    reachable = [value for value in values if value is not None]
    if len(reachable) < 2:
        return reachable[0] if reachable else None
    low = min(value.low for value in reachable)
    high = max(value.high for value in reachable)
    if all(value.sums is None for value in reachable):
        return AbstractValue(low, high)
    return AbstractValue(
        low, high, _merge_sums([s for value in reachable for s in value.alternatives()])
    )


def _merge_sums(sums: list[Sum]) -> tuple[Sum, ...] | None:
    """Merge the alternatives that have the same terms. Return None if too many remain."""
    united: dict[object, Sum] = {}
    for of in sums:
        if not of.terms and of.low > of.high:
            continue
        if len(of.terms) > 1:
            of = of._replace(terms=tuple(sorted(of.terms, key=_binding)))
        key = tuple(_binding(term) for term in of.terms)
        before = united.get(key)
        united[key] = of if before is None else _hull(before, of)
    if len(united) > _MAX_SUMS or all(not of.terms for of in united.values()):
        return None
    return tuple(united.values())


def _binding(term: Term) -> tuple[int, int, int]:
    return term.unknown, term.sign, id(term.site)


def _hull(a: Sum, b: Sum) -> Sum:
    """Return the hull of two sums that have the same terms."""
    terms = tuple(
        t._replace(low=min(t.low, other.low), high=max(t.high, other.high))
        for t, other in zip(a.terms, b.terms, strict=True)
    )
    return Sum(terms, min(a.low, b.low), max(a.high, b.high))


def negative(value: AbstractValue) -> AbstractValue:
    """Return the abstract value of `-value`."""
    low, high = after_wrap((-value.high, -value.low))
    if value.sums is None:
        return AbstractValue(low, high)
    return AbstractValue(low, high, tuple(_negative(of) for of in value.sums))


def _negative(of: Sum) -> Sum:
    return Sum(tuple(t._replace(sign=-t.sign) for t in of.terms), -of.high, -of.low)


def arithmetic(op: str, left: AbstractValue, right: AbstractValue) -> AbstractValue:
    """Return the abstract value of the Int operation `left op right`."""
    low, high = after_wrap(combine(op, left.interval, right.interval))
    if op in "+-":
        if left.sums is None and right.sums is None:
            return AbstractValue(low, high)
        sums = _sum(left, right if op == "+" else negative(right))
        return _within(low, high, sums)
    if op == "/" and right.low > 0 and left.sums is not None:
        return _quotient(low, high, left, right.low)
    if op == "%" and left.sums is not None and max(-low, high) > _BOUNDED:
        return _within(low, high, _between_zero(left))
    return AbstractValue(low, high)


def _within(low: int, high: int, sums: tuple[Sum, ...] | None) -> AbstractValue:
    """Return a value in `low..high`, tightened by `sums` if none of them can wrap."""
    if sums is None:
        return AbstractValue(low, high)
    bounds = [of.interval() for of in sums]
    if all(fits(b) for b in bounds):
        low = max(low, min(b[0] for b in bounds))
        high = min(high, max(b[1] for b in bounds))
        if low > high:
            return NOTHING
    return AbstractValue(low, high, sums)


def _sum(left: AbstractValue, right: AbstractValue) -> tuple[Sum, ...] | None:
    sums: list[Sum] = []
    for a in left.alternatives():
        for b in right.alternatives():
            terms = _add_terms(a.terms, b.terms)
            if len(terms) > _MAX_TERMS:
                return None
            sums.append(Sum(terms, a.low + b.low, a.high + b.high))
    return _merge_sums(sums)


def _add_terms(a: tuple[Term, ...], b: tuple[Term, ...]) -> tuple[Term, ...]:
    """Concatenate two lists of terms, cancelling opposite terms for the same value."""
    if not a or not b:
        return a or b
    left = list(a)
    for term in b:
        for i, other in enumerate(left):
            same = other.site is not None and other.site is term.site
            if same and other.unknown == term.unknown and other.sign == -term.sign:
                del left[i]
                break
        else:
            left.append(term)
    return tuple(left)


def _quotient(low: int, high: int, left: AbstractValue, divisor: int) -> AbstractValue:
    """Return the abstract value of `left` divided by at least `divisor`.

    If a sum has at most `divisor` terms, the quotient lies between zero and one of the terms, plus
    the constant.
    """
    assert left.sums is not None
    sums = [Sum((), 0, 0)]
    for of in left.sums:
        if len(of.terms) > divisor or not fits(of.interval()):
            return AbstractValue(low, high)
        constant = min(0, of.low), max(0, of.high)
        sums += [_clip_sum(Sum((term,), *constant), low, high) for term in of.terms] or [of]
    return _within(low, high, _merge_sums(sums))


def _clip_sum(of: Sum, low: int, high: int) -> Sum:
    """Tighten a single-term sum, given that its value lies in `low..high`."""
    (term,) = of.terms
    first, last = low - of.high, high - of.low
    if term.sign < 0:
        first, last = -last, -first
    first, last = max(first, term.low), min(last, term.high)
    return of if first > last else of._replace(terms=(term._replace(low=first, high=last),))


def _between_zero(value: AbstractValue) -> tuple[Sum, ...] | None:
    """Return the alternatives for a number between zero and `value`, or None."""
    assert value.sums is not None
    if not all(fits(of.interval()) for of in value.sums):
        return None
    return _merge_sums([Sum((), 0, 0), *value.sums])


def refine_value(value: AbstractValue, interval: Interval) -> AbstractValue:
    """Refine a value with the knowledge that it lies in `interval`."""
    low, high = interval
    if value.sums is None or len(value.sums) != 1:
        return AbstractValue(low, high, value.sums)
    (of,) = value.sums
    if len(of.terms) != 1 or of.low != of.high or not fits(of.interval()):
        return AbstractValue(low, high, value.sums)
    return AbstractValue(low, high, (_clip_sum(of, low, high),))


def contents(value: AbstractValue) -> AbstractValue:
    """Return the abstraction of a value as one of many elements in a container."""
    if value.sums is None:
        return value
    sums = [Sum(tuple(t._replace(site=None) for t in of.terms), *of[1:]) for of in value.sums]
    return AbstractValue(value.low, value.high, _merge_sums(sums))
