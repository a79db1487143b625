"""The equation solver of interval analysis, with widening, narrowing and closed forms.

An *unknown* is a function parameter, a function result or the accumulator of a reduction. It is
*bound* to a value many times during a run. Each *unit* of code contributes the values that it binds
the unknown to. The solver iterates upwards towards the least solution, widens bounds that keep
growing, and then narrows the result.

Intervals alone cannot bound a counter such as a recursively passed `count + 1`. The solver
therefore assumes two physical limits: no run performs 2^52 steps, which would take more than a
year, and no collection has more than 2^40 elements.

The dependency graph has an edge from each unknown to the terms of the sums that it is bound to. A
*group* is a strongly connected component of this graph, and its *entry* is the interval of the
values that enter it from outside. Two kinds of group have closed-form bounds:

- *Paths*: every sum has only one term from the group. Each bound value is then an earlier value
  plus a constant. Tracing these back to the entry visits distinct steps of the run, fewer than
  2^52. All values therefore lie within 2^52 times the extreme constants of the entry, whichever
  functions they pass through. This also holds for values *between* such sums: for the upper bound,
  follow the larger sum.
- *Trees*: the sums combine the results of distinct calls or reduction steps of one activation, each
  at most once. Every activation has one caller, so it contributes to any other result at most once.
  A result is therefore a sum of fewer than 2^52 constants or entry values.

It does not matter that sums hold only modulo 2^64. If the computed bounds fit in 64 bits, so do all
intermediate values, by induction over the steps of the run. Otherwise only the ordinary interval is
used.
"""

from collections.abc import Hashable

from meshc.ranges.domain import AbstractValue, Sum, Value, of_unknown
from meshc.ranges.intervals import EMPTY, FULL, Interval, fits, meet, widen_interval
from meshc.types.declarations.call_graph import strongly_connected_components

MAX_STEPS = 2**52
MAX_ELEMENTS = 2**40
# How many times an interval may grow before it is widened, before closed forms are no longer tried,
# and before it is set to the full range.
_WIDENING_DELAY = 3
_CLOSED_FORM_LIMIT = 8
_GROWTH_LIMIT = 30
# A group with more unknowns than this is widened straight to the full range.
_LARGE_GROUP = 20

Unit = Hashable
"""The identity of a unit of code."""


class Unknowns:
    """The numbered unknowns and their current intervals.

    `pending` holds the units that must be interpreted again, because an interval that they read has
    changed.
    """

    def __init__(self) -> None:
        self._numbers: dict[Hashable, int] = {}
        self.intervals: list[Interval | None] = []
        # Call results and reduction steps are linear: each has a single consumer in a tree.
        self._is_linear: list[bool] = []
        self._is_reduction: list[bool] = []
        self._growth: list[int] = []
        self._contributions: list[dict[Unit, list[AbstractValue]]] = []
        self._readers: list[dict[Unit, None]] = []
        # Unknowns that have grown too often. They now grow only by widening or by a closed form.
        self._widening: dict[int, None] = {}
        self._bounds_of: dict[int, Interval | None] = {}
        self._group_of: list[int] | None = None
        self._members: list[list[int]] = []
        self.pending: set[Unit] = set()
        self.narrowing = False

    # -- interface for units

    def number(self, name: Hashable, *, linear: bool = False, reduction: bool = False) -> int:
        """Return the number of the unknown `name`, creating an empty unknown if necessary."""
        number = self._numbers.get(name)
        if number is None:
            number = self._numbers[name] = len(self.intervals)
            self.intervals.append(None)
            self._is_linear.append(linear)
            self._is_reduction.append(reduction)
            self._growth.append(0)
            self._contributions.append({})
            self._readers.append({})
            self._group_of = None
        return number

    def read(self, unknown: int, site: object, reader: Unit) -> Value:
        """Return the current value of an unknown, and record that `reader` depends on it."""
        self._readers[unknown][reader] = None
        interval = self.intervals[unknown]
        return None if interval is None else of_unknown(unknown, interval, site)

    def contribute(self, unit: Unit, values: dict[int, list[AbstractValue]]) -> None:
        """Record the values that a unit binds unknowns to, replacing its previous contributions."""
        for unknown, contribution in values.items():
            before = self._contributions[unknown].get(unit)
            self._contributions[unknown][unit] = contribution
            if _terms(before) != _terms(contribution):
                self._group_of = None
            elif self._group_of is not None and before != contribution:
                self._forget_bounds(self._group_of[unknown])
        if self.narrowing:
            for unknown in values:
                self._narrow(unknown)
            return
        for unknown, contribution in values.items():
            low, high = min(v.low for v in contribution), max(v.high for v in contribution)
            interval = self.intervals[unknown]
            if interval is None:
                self._change(unknown, (low, high))
            elif low < interval[0] or high > interval[1]:
                if self._growth[unknown] < _WIDENING_DELAY:
                    self._growth[unknown] += 1
                    self._change(unknown, (min(low, interval[0]), max(high, interval[1])))
                else:
                    self._widening[unknown] = None

    def _change(self, unknown: int, interval: Interval) -> None:
        self.intervals[unknown] = interval
        self.pending.update(self._readers[unknown])

    # -- solving

    def widen(self) -> None:
        """Widen the unknowns that have grown too often, using a closed form where there is one."""
        for unknown in list(self._widening):
            candidate = self._candidate(unknown)
            interval = self.intervals[unknown]
            assert candidate is not None and interval is not None
            low, high = _hull(candidate, interval)
            if (low, high) == interval:
                continue
            self._growth[unknown] += 1
            growth = self._growth[unknown]
            closed = self._closed_form_bounds(unknown)
            if closed is not None and fits(closed) and growth < _CLOSED_FORM_LIMIT:
                self._extend_group(unknown, closed)
            elif growth > _GROWTH_LIMIT or len(self._others(unknown)) > _LARGE_GROUP:
                self._extend_group(unknown, FULL)
            else:
                self._change(unknown, widen_interval(interval, (low, high)))

    def _extend_group(self, unknown: int, bounds: Interval) -> None:
        """Extend all non-empty unknowns in the group of `unknown` to cover `bounds`.

        This saves the iterations that would propagate the bounds around the group.
        """
        for other in self._others(unknown):
            interval = self.intervals[other]
            if interval is not None:
                grown = _hull(interval, bounds)
                if grown != interval:
                    self._change(other, grown)

    def _others(self, unknown: int) -> list[int]:
        assert self._group_of is not None
        group = self._group_of[unknown]
        return [unknown] if group < 0 else self._members[group]

    def _narrow(self, unknown: int) -> None:
        interval = self.intervals[unknown]
        smaller = meet(interval, self._candidate(unknown))
        if smaller is not None and smaller != interval:
            self._change(unknown, smaller)

    def narrow(self) -> None:
        """Narrow each unknown to the value of its equation, where that is tighter."""
        for unknown in range(len(self.intervals)):
            self._narrow(unknown)

    def _candidate(self, unknown: int) -> Interval | None:
        """Return the hull of an unknown's current contributions, limited by its closed form."""
        contributions = self._contributions[unknown]
        if not contributions:
            return self.intervals[unknown]
        low = min(v.low for contribution in contributions.values() for v in contribution)
        high = max(v.high for contribution in contributions.values() for v in contribution)
        closed = self._closed_form_bounds(unknown)
        if closed is None or not fits(closed):
            return low, high
        return meet((low, high), closed) or (low, high)

    # -- closed forms

    def _closed_form_bounds(self, unknown: int) -> Interval | None:
        """Return the closed-form bounds of an unknown's group, or None if no rule applies."""
        if self._group_of is None or len(self._group_of) < len(self.intervals):
            self._find_groups()
        assert self._group_of is not None
        group = self._group_of[unknown]
        if group < 0:
            return None
        if group not in self._bounds_of:
            self._bounds_of[group] = self._bounds(group)
        return self._bounds_of[group]

    def _forget_bounds(self, group: int) -> None:
        # During narrowing, stale bounds are still sound, so avoid recomputing those of a large
        # group after every change.
        if group in self._bounds_of and not (
            self.narrowing and len(self._members[group]) > _LARGE_GROUP
        ):
            del self._bounds_of[group]

    def _bounds(self, group: int) -> Interval | None:
        assert self._group_of is not None
        entry, steps = EMPTY, (0, 0)
        is_path, is_tree, is_negative = True, True, False
        for unknown in self._members[group]:
            for contribution in self._contributions[unknown].values():
                for value in contribution:
                    for of in value.alternatives():
                        inner = [t for t in of.terms if self._group_of[t.unknown] == group]
                        if not inner:
                            entry = _hull(entry, _entry(value, of))
                            continue
                        outer = tuple(t for t in of.terms if self._group_of[t.unknown] != group)
                        steps = _hull(steps, Sum(outer, of.low, of.high).interval())
                        is_negative = is_negative or any(t.sign < 0 for t in inner)
                        is_path = is_path and len(inner) == 1
                        sites = {id(t.site) for t in inner if self._is_part(t.unknown, t.site)}
                        is_tree = is_tree and len(sites) == len(inner)
        if entry[0] > entry[1] or not (is_path or is_tree):
            return None
        if is_negative:
            entry, steps = _symmetrical(entry), _symmetrical(steps)
        if is_path:
            is_singleton = len(self._members[group]) == 1
            is_one = is_singleton and self._is_reduction[self._members[group][0]]
            events = MAX_ELEMENTS if is_one else MAX_STEPS
            return entry[0] + events * steps[0], entry[1] + events * steps[1]
        low, high = _hull((0, 0), _hull(entry, steps))
        return MAX_STEPS * low, MAX_STEPS * high

    def _is_part(self, unknown: int, site: object) -> bool:
        return self._is_linear[unknown] and site is not None

    def _find_groups(self) -> None:
        """Find and number the cyclic strongly connected components of the dependency graph."""
        self._bounds_of.clear()
        graph = [self._terms_of(unknown) for unknown in range(len(self.intervals))]
        self._group_of = numbers = [-1] * len(graph)
        self._members = []
        for members in strongly_connected_components(graph):
            if len(members) > 1 or members[0] in graph[members[0]]:
                for member in members:
                    numbers[member] = len(self._members)
                self._members.append(members)

    def _terms_of(self, unknown: int) -> list[int]:
        term_unknowns: dict[int, None] = {}
        for contribution in self._contributions[unknown].values():
            for value in contribution:
                for of in value.sums or ():
                    term_unknowns.update((term.unknown, None) for term in of.terms)
        return list(term_unknowns)


def _terms(contribution: list[AbstractValue] | None) -> set[int]:
    return {
        term.unknown for value in contribution or () for of in value.sums or () for term in of.terms
    }


def _entry(value: AbstractValue, of: Sum) -> Interval:
    """Return the interval of the alternative `of` of a value."""
    interval = of.interval()
    if not fits(interval):
        return value.interval
    return meet(interval, value.interval) or value.interval


def _hull(a: Interval, b: Interval) -> Interval:
    return min(a[0], b[0]), max(a[1], b[1])


def _symmetrical(of: Interval) -> Interval:
    bound = max(abs(of[0]), abs(of[1]))
    return -bound, bound
