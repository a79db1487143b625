"""Compilation of pattern matches to decision trees.

The arms of a `case` or `receive`, or the clauses of a function, are the *rows* of a match. They
compile to one tree, in which each path tests each part of the value at most once. A row that
appears in no leaf is redundant, and a leaf without a row is an unmatched value. Lowering emits the
tests directly.

The algorithm follows L. Maranget, "Compiling Pattern Matching to Good Decision Trees" (ML Workshop,
2008). As in J. Jacobs, "How to compile pattern matching" (2021), a row is not part of a matrix but
a set of remaining tests, keyed by `Place`. The next test is chosen from the first row: the place
that the most rows test (a count of Maranget's necessity), and the leftmost on a tie. Each branch
drops the rows that require another constructor there, and includes the rows that do not test the
place. This preserves the order of rows and guards. Facts known on a path eliminate tests, such as
for the last remaining variant or for a list that is known to be non-empty.

Equal subtrees are shared (hash consing), which lets the emitter detect identical branches. In rare
cases a tree is exponentially larger than its rows, so `decide` raises TreeTooLarge above a limit.
Optional memoization makes paths with the same remaining subproblem free, but records the failures
of only one of them.
"""

from collections.abc import Sequence

from meshc.records import dataclass
from meshc.types.matching.normalized_patterns import Head, Shape, Shapes, Step

Place = tuple[Step, ...]
"""A path from the matched value to one of its parts.

Function parameters are addressed as `("item", i)`, as if they formed a tuple.
"""

Bindings = tuple[tuple[str, Place], ...]


@dataclass(frozen=True, slots=True, eq=False)
class Leaf:
    """A successful match of row number `row`."""

    row: int
    bindings: Bindings


@dataclass(frozen=True, slots=True, eq=False)
class Guard:
    """A match of `row` if its guard is true. Otherwise matching continues with `otherwise`."""

    row: int
    bindings: Bindings
    otherwise: Node


@dataclass(frozen=True, slots=True, eq=False)
class Switch:
    """A branch on the constructor at `place`. `default` is None if the cases are exhaustive."""

    place: Place
    cases: tuple[tuple[Head, Node], ...]
    default: Node | None


@dataclass(frozen=True, slots=True, eq=False)
class Fail:
    """A leaf where no row matches."""


Node = Leaf | Guard | Switch | Fail


@dataclass(frozen=True, slots=True)
class Lengths:
    """The possible lengths of a list: `low` to `high` (None if unbounded), excluding `never`."""

    low: int = 0
    high: int | None = None
    never: frozenset[int] = frozenset()

    def matches(self, head: Head) -> bool | None:
        """Return whether such a list matches `head`, or None if that is undetermined."""
        size = head.of
        assert isinstance(size, int)
        if head.kind == "at least":
            if self.low >= size:
                return True
            return False if self.high is not None and self.high < size else None
        if size < self.low or size in self.never or (self.high is not None and size > self.high):
            return False
        return True if self.low == self.high else None

    def without(self, head: Head, built: bool) -> Lengths:
        """Return the possible lengths after a test for `head` with the outcome `built`."""
        size = head.of
        assert isinstance(size, int)
        low, high, never = self.low, self.high, self.never
        if head.kind == "at least":
            low, high = (max(low, size), high) if built else (low, size - 1)
        elif built:
            low = high = size
        else:
            never |= {size}
        while low in never:
            low += 1
        while high is not None and high in never and high >= low:
            high -= 1
        return Lengths(low, high, never)


@dataclass(frozen=True, slots=True)
class Fact:
    """Knowledge about a place on one path: its constructor, excluded ones, or list lengths."""

    head: Head | None = None
    not_: tuple[Head, ...] = ()
    lengths: Lengths | None = None

    def matches(self, head: Head) -> bool | None:
        """Return whether the value has the constructor `head`, or None if that is undetermined."""
        if self.lengths is not None:
            return self.lengths.matches(head)
        if self.head is not None:
            return self.head == head
        return False if head in self.not_ else None


Facts = dict[Place, Fact]


class TreeTooLarge(Exception):
    """Building the tree would exceed the step limit."""


@dataclass(slots=True)
class Decision:
    """A compiled match.

    Attributes:
        reached: The rows that can match some value.
        failures: The facts on each path where no row matches.
        known_heads: The constructors that need no test, by place.
    """

    tree: Node
    reached: frozenset[int]
    failures: list[Facts]
    known_heads: dict[Place, Head]


@dataclass(slots=True)
class _Row:
    number: int
    guarded: bool
    tests: dict[Place, Shape]
    bindings: tuple[tuple[str, Place], ...]


def decide(
    shapes: Shapes,
    rows: Sequence[Sequence[Shape]],
    guarded: Sequence[bool],
    limit: int,
    *,
    memoize: bool = False,
) -> Decision:
    """Build the decision tree for `rows`, each of which has one shape per column.

    A single column is the value itself. Several columns are treated as the items of a tuple.

    Args:
        guarded: Whether each row has a guard.
        limit: The maximum number of steps.
        memoize: Whether to memoize subproblems. This takes fewer steps, but `failures` then
            contains only examples. If the limit is reached after a failure was found, the result
            has that failure and no usable tree.

    Raises:
        TreeTooLarge: More than `limit` steps are needed.
    """
    return _Builder(shapes, limit, memoize).decide(rows, guarded)


class _Builder:
    def __init__(self, shapes: Shapes, limit: int, memoize: bool) -> None:
        self._shapes = shapes
        self._left = limit
        self._reached: set[int] = set()
        self._failures: list[Facts] = []
        self._known_heads: dict[Place, Head] = {}
        self._nodes: dict[tuple[object, ...], Node] = {}
        self._fail = Fail()
        self._decided: dict[object, Node] | None = {} if memoize else None

    def decide(self, rows: Sequence[Sequence[Shape]], guarded: Sequence[bool]) -> Decision:
        start: list[_Row] = []
        for number, shapes in enumerate(rows):
            row = _Row(number, guarded[number], {}, ())
            for i, shape in enumerate(shapes):
                place: Place = (("item", i),) if len(shapes) > 1 else ()
                self._need(row, place, shape)
            start.append(row)
        try:
            tree = self._node(start, {}, True)
        except TreeTooLarge:
            if self._decided is None or not self._failures:
                raise
            tree, self._reached = self._fail, set(range(len(rows)))
        return Decision(tree, frozenset(self._reached), self._failures, self._known_heads)

    # -- rows

    def _need(self, row: _Row, place: Place, shape: Shape) -> None:
        """Add to `row` the requirement that the value at `place` matches `shape`."""
        pending = [(place, shape)]
        while pending:
            place, shape = pending.pop()
            if shape.names:
                row.bindings += tuple((name, place) for name in shape.names)
            head = shape.head
            if head is not None and self._shapes.is_only_constructor(head):
                self._known_heads[place] = head
                pending += self._parts(place, shape)
            elif head is not None or shape.either:
                row.tests[place] = shape

    @staticmethod
    def _parts(place: Place, shape: Shape) -> list[tuple[Place, Shape]]:
        """Return the subpatterns of `shape` with their places, in reverse order."""
        assert shape.head is not None
        parts: list[tuple[Place, Shape]] = [
            ((*place, step), part) for step, part in zip(shape.head.steps, shape.args, strict=False)
        ]
        parts += [((*place, ("rest", n)), Shape(names=(name,))) for name, n in shape.rests]
        return parts[::-1]

    def _expand_row(self, row: _Row, place: Place, shape: Shape) -> _Row:
        """Return `row` with its successful test at `place` replaced by tests for the
        subpatterns.
        """
        tests = dict(row.tests)
        del tests[place]
        opened = _Row(row.number, row.guarded, tests, row.bindings)
        for part in reversed(self._parts(place, shape)):
            self._need(opened, *part)
        return opened

    def _alternatives(self, row: _Row, place: Place, facts: Facts) -> list[_Row]:
        """Expand the or-pattern at `place` into one row per alternative that `facts` allow."""
        rows: list[_Row] = []
        pending = [row.tests[place]]
        while pending:
            shape = pending.pop()
            if shape.either:
                pending.extend(reversed(shape.either))
            else:
                tests = dict(row.tests)
                del tests[place]
                alternative = _Row(row.number, row.guarded, tests, row.bindings)
                self._need(alternative, place, shape)
                settled = self._simplify_row(alternative, facts)
                if settled is not None:
                    rows.append(settled)
        return rows

    def _simplify_row(self, row: _Row, facts: Facts) -> _Row | None:
        """Remove the tests that `facts` already decide. Return None if any of them fails."""
        again = True
        while again:
            again = False
            for place, shape in row.tests.items():
                fact = facts.get(place)
                head = shape.head
                if fact is None or head is None:
                    continue
                outcome = fact.matches(head)
                if outcome is False:
                    return None
                if outcome:
                    row = self._expand_row(row, place, shape)
                    again = True
                    break
        return row

    # -- the tree

    def _node(self, rows: list[_Row], facts: Facts, counts: bool) -> Node:
        """Build the subtree for `rows` given `facts`. Failures are recorded only if `counts` is
        true.
        """
        self._left -= len(rows) + 1
        if self._left < 0:
            raise TreeTooLarge
        if self._decided is None:
            return self._build(rows, facts, counts)
        key = _memo_key(rows, facts, counts)
        node = self._decided.get(key)
        if node is None:
            node = self._decided[key] = self._build(rows, facts, counts)
        return node

    def _build(self, rows: list[_Row], facts: Facts, counts: bool) -> Node:
        if not rows:
            if counts:
                self._failures.append(facts)
            return self._fail
        row = rows[0]
        if row.tests:
            place = self._choose_place(rows)
            rows = self._spread(rows, place, facts)
            if not rows or place not in rows[0].tests:
                # All alternatives of an or-pattern are excluded, or one of them is a wildcard.
                return self._node(rows, facts, counts)
            shape = rows[0].tests[place]
            assert shape.head is not None
            if shape.head.kind in ("exactly", "at least"):
                return self._lengths(rows, place, shape.head, facts, counts)
            return self._switch(rows, place, facts, counts)
        self._reached.add(row.number)
        if not row.guarded:
            key: tuple[object, ...] = ("leaf", row.number, row.bindings)
            return self._nodes.setdefault(key, Leaf(row.number, row.bindings))
        otherwise = self._node(rows[1:], facts, counts)
        key = ("guard", row.number, row.bindings, id(otherwise))
        return self._nodes.setdefault(key, Guard(row.number, row.bindings, otherwise))

    def _choose_place(self, rows: list[_Row]) -> Place:
        """Return the place to test next."""
        places = list(rows[0].tests)
        if len(places) == 1 or len(rows) == 1:
            return places[0]
        needed = [sum(place in row.tests for row in rows) for place in places]
        return places[needed.index(max(needed))]

    def _spread(self, rows: list[_Row], place: Place, facts: Facts) -> list[_Row]:
        """Return `rows` with the or-patterns at `place` expanded."""
        if not any(place in row.tests and row.tests[place].either for row in rows):
            return rows
        spread: list[_Row] = []
        for row in rows:
            if place in row.tests and row.tests[place].either:
                spread += self._alternatives(row, place, facts)
            else:
                spread.append(row)
        self._left -= len(spread)
        return spread

    def _switch(self, rows: list[_Row], place: Place, facts: Facts, counts: bool) -> Node:
        groups: dict[Head, list[_Row]] = {}
        rest: list[_Row] = []
        for row in rows:
            shape = row.tests.get(place)
            if shape is None:
                for group in groups.values():
                    group.append(row)
                self._left -= len(groups)
                rest.append(row)
            else:
                assert shape.head is not None
                group_ = groups.get(shape.head)
                if group_ is None:
                    group_ = groups[shape.head] = list(rest)
                group_.append(self._expand_row(row, place, shape))
        family = self._shapes.family(next(iter(groups)))
        fact = facts.get(place)
        excluded = fact.not_ if fact is not None else ()
        complete = bool(family) and all(h in groups or h in excluded for h in family)
        # With infinitely many constructors, a failure in a case also occurs in the default branch.
        counts_inside = counts and bool(family)
        cases = []
        for head, group in groups.items():
            inside = {**facts, place: Fact(head)}
            cases.append((head, self._node(group, inside, counts_inside)))
        default = None
        if not complete:
            outside = {**facts, place: Fact(None, (*excluded, *groups))}
            default = self._node(rest, outside, counts)
        return self._make_switch(place, cases, default)

    def _lengths(
        self, rows: list[_Row], place: Place, head: Head, facts: Facts, counts: bool
    ) -> Node:
        """Build the length test for the first row's `head`, omitting it if the outcome is known."""
        fact = facts.get(place)
        lengths = (fact.lengths if fact is not None else None) or Lengths()
        matches = lengths.matches(head)
        outcomes: list[Node] = []
        for built in (True, False):
            if matches is not None and matches is not built:
                continue
            then = lengths.without(head, built)
            branch_rows: list[_Row] = []
            for row in rows:
                shape = row.tests.get(place)
                if shape is None:
                    branch_rows.append(row)
                    continue
                assert shape.head is not None
                outcome = then.matches(shape.head)
                if outcome:
                    # Rows for other lengths may already have established facts about the elements.
                    settled = self._simplify_row(self._expand_row(row, place, shape), facts)
                    if settled is not None:
                        branch_rows.append(settled)
                elif outcome is None:
                    branch_rows.append(row)
            branch_fact = Fact(head if built and head.kind == "exactly" else None, (), then)
            outcomes.append(self._node(branch_rows, {**facts, place: branch_fact}, counts))
        if len(outcomes) == 1:
            return outcomes[0]
        return self._make_switch(place, [(head, outcomes[0])], outcomes[1])

    def _make_switch(
        self, place: Place, cases: list[tuple[Head, Node]], default: Node | None
    ) -> Node:
        first = cases[0][1]
        if all(node is first for _, node in cases) and (default is None or default is first):
            return first
        if default is None and len(cases) == 2 and cases[0][0].kind == "Bool":
            cases, default = cases[:1], cases[1][1]
        key = ("switch", place, tuple((h, id(n)) for h, n in cases), id(default))
        return self._nodes.setdefault(key, Switch(place, tuple(cases), default))


def _memo_key(rows: list[_Row], facts: Facts, counts: bool) -> object:
    """Return the memoization key: the remaining tests, and the facts at or below their places."""
    places = {place for row in rows for place in row.tests}
    relevant_facts = frozenset(
        (place, fact)
        for place, fact in facts.items()
        if any(place[:size] in places for size in range(len(place) + 1))
    )
    # Shapes live as long as their patterns, so `id` is a valid key.
    left = tuple(
        (row.number, row.bindings, frozenset((p, id(shape)) for p, shape in row.tests.items()))
        for row in rows
    )
    return left, relevant_facts, counts
