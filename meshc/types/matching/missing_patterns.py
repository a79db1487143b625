"""Counterexamples for a non-exhaustive match, derived from its decision tree's failures."""

from collections.abc import Iterator
from itertools import islice

from meshc.types.environment.refs import StructRef, VariantRef
from meshc.types.matching.decision_tree import Decision, Fact, Facts, Lengths, Place
from meshc.types.matching.normalized_patterns import Head, Shapes, element

_MAX_ROWS = 6
_MAX_EXAMINED = 100

_Example = tuple[tuple[int, ...], str]
"""A sort key that follows constructor declaration order, and the pattern's text."""
_ANY: _Example = ((-1,), "_")


def missing_patterns(shapes: Shapes, decision: Decision, width: int) -> list[list[str]]:
    """Return up to six rows of unmatched patterns, with one pattern for each of `width` columns."""
    places: list[Place] = [(("item", i),) for i in range(width)] if width > 1 else [()]
    reader = _Reader(shapes, decision)
    sort_keys: dict[tuple[str, ...], tuple[int, ...]] = {}
    for facts in decision.failures[:_MAX_EXAMINED]:
        for row in islice(reader.product(facts, places), _MAX_EXAMINED):
            patterns = tuple(pattern for _, pattern in row)
            sort_keys.setdefault(patterns, tuple(n for order, _ in row for n in order))
    ordered = sorted(sort_keys, key=lambda patterns: sort_keys[patterns])
    return [list(patterns) for patterns in ordered[:_MAX_ROWS]]


class _Reader:
    def __init__(self, shapes: Shapes, decision: Decision) -> None:
        self._shapes = shapes
        self._known_heads = decision.known_heads

    def product(self, facts: Facts, places: list[Place]) -> Iterator[list[_Example]]:
        """Yield the Cartesian product of the patterns at `places`."""
        if not places:
            yield []
            return
        for first in self._patterns(facts, places[0]):
            for rest in self.product(facts, places[1:]):
                yield [first, *rest]

    def _patterns(self, facts: Facts, place: Place) -> Iterator[_Example]:
        """Yield patterns that together cover the possible values at `place`."""
        fact = facts.get(place)
        if fact is None:
            head = self._known_heads.get(place)
            size = len(place)
            if head is None or not any(p[:size] == place for p in facts):
                yield _ANY
            else:
                yield from self._constructor_examples(facts, place, head, 0)
        elif fact.lengths is not None:
            yield from self._lists(facts, place, fact.lengths)
        elif fact.head is not None:
            family = self._shapes.family(fact.head)
            at = family.index(fact.head) if fact.head in family else 0
            yield from self._constructor_examples(facts, place, fact.head, at)
        else:
            yield from self._others(facts, place, fact)

    def _others(self, facts: Facts, place: Place, fact: Fact) -> Iterator[_Example]:
        """Yield a pattern for each constructor that `fact` does not exclude."""
        family = self._shapes.family(fact.not_[0])
        if not family:
            yield _ANY
        for at, head in enumerate(family):
            if head not in fact.not_:
                yield from self._constructor_examples(facts, place, head, at)

    def _constructor_examples(
        self, facts: Facts, place: Place, head: Head, at: int
    ) -> Iterator[_Example]:
        for parts in self.product(facts, [(*place, step) for step in head.steps]):
            order = (at, *(n for part, _ in parts for n in part))
            yield order, _show(head, [text for _, text in parts])

    def _lists(self, facts: Facts, place: Place, lengths: Lengths) -> Iterator[_Example]:
        last = lengths.high
        if last is None:
            last = max(lengths.never, default=lengths.low - 1)
        for size in range(lengths.low, last + 1):
            if size not in lengths.never:
                yield from self._list(facts, place, size, "[]")
        if lengths.high is None:
            yield from self._list(facts, place, max(last + 1, lengths.low), "_")

    def _list(self, facts: Facts, place: Place, size: int, end: str) -> Iterator[_Example]:
        for parts in self.product(facts, [(*place, element(i)) for i in range(size)]):
            order = (size, *(n for part, _ in parts for n in part))
            yield order, " :: ".join([*(text for _, text in parts), end])


def _show(head: Head, parts: list[str]) -> str:
    of = head.of
    if isinstance(of, VariantRef):
        return f"{of.name}({', '.join(parts)})" if parts else of.name
    if isinstance(of, StructRef):
        fields = [f"{n}: {p}" for n, p in zip(of.fields, parts, strict=True) if p != "_"]
        return f"{of.name} {{ {', '.join(fields)} }}" if fields else "_"
    if head.kind == "Bool":
        return "true" if of else "false"
    # The decision tree records no failure below another literal, so this is a tuple or `()`.
    return f"({', '.join(parts)})"
