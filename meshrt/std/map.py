"""`Map`: keys with values, in order of insertion.

A key that is NaN is never found. One that has a NaN inside, such as `(nan, 1)`, is found with the
same NaN, though the two are not equal.
"""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.values import NONE, List, Map, Set, Some, Variant
from meshrt.values.collections.iter import cursor_of
from meshrt.values.collections.undo_log import ABSENT
from meshrt.values.decimal import Decimal

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

__mesh_preemptible__ = True


@mesh("Map.new", "() -> Map<K, V>")
def new() -> Map:
    """The empty map.

    Cost: O(1).

    Example: Map.size(Map.new()) == 0
    """
    return Map()


@mesh("Map.put", "(Map<K, V>, K, V) -> Map<K, V>")
def put(entries: Map, key: Any, value: Any) -> Map:
    """The map with the value under the key. A key that is there keeps its place.

    Cost: amortized O(1) on the version used last, O(n) in the worst case.

    Example: Map.put(%{"a" => 1}, "a", 2) == %{"a" => 2}
    """
    return entries.put(key, value)


@mesh("Map.get", "(Map<K, V>, K) -> V")
def get(entries: Map, key: Any) -> Any:
    """The value under the key. Where it is absent: 0, 0.0 or false if the values are Ints,
    Floats or Bools (the compiler then calls `Map.get_or`), otherwise a panic.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.get(%{"a" => "x"}, "a") == "x"
    """
    return entries[key]


def get_or_zero(entries: Map, key: Any, zero: Any) -> Any:
    """`Map.get` in a function that is told the zero of the value type, None where the type has
    none: then a missing key is a panic. So it is with Decimals, whose zero is for sums."""
    value = entries.get(key, zero)
    return get(entries, key) if value is None or value.__class__ is Decimal else value


@mesh("Map.get_or", "(Map<K, V>, K, V) -> V")
def get_or(entries: Map, key: Any, default: Any) -> Any:
    """The value under the key, or the default.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.get_or(%{"a" => 1}, "b", 7) == 7
    """
    return entries.get(key, default)


@mesh("Map.find", "(Map<K, V>, K) -> Option<V>")
def find(entries: Map, key: Any) -> Variant:
    """The value under the key, or None.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.find(%{"a" => 1}, "a") == Some(1)
    """
    return NONE if (value := entries.get(key, ABSENT)) is ABSENT else Some(value)


@mesh("Map.has_key", "(Map<K, V>, K) -> Bool")
def has_key(entries: Map, key: Any) -> bool:
    """Whether the key is there.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.has_key(%{"a" => 1}, "a") == true
    """
    return key in entries


@mesh("Map.contains", "(Map<K, V>, K) -> Bool")
def contains(entries: Map, key: Any) -> bool:
    """`Map.has_key`.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.contains(%{"a" => 1}, "b") == false
    """
    return key in entries


@mesh("Map.update", "(Map<K, V>, K, V, (V) -> V) -> Map<K, V>")
def update(entries: Map, key: Any, initial: Any, function: Callable[[Any], Any]) -> Map:
    """The map with what the function makes of the value under the key; `initial` is put there if
    there is none.

    Cost: amortized O(1) on the version used last, O(n) in the worst case.

    Example: Map.update(%{"a" => 1}, "a", 5, fn n -> n + 1 end) == %{"a" => 2}
    """
    before = entries.get(key, ABSENT)
    return entries.put(key, initial if before is ABSENT else function(before))


@mesh("Map.delete", "(Map<K, V>, K) -> Map<K, V>")
def delete(entries: Map, key: Any) -> Map:
    """The map without the key; the same map where it is absent.

    Cost: amortized O(1) on the version used last, O(n) in the worst case.

    Example: Map.delete(%{"a" => 1, "b" => 2}, "a") == %{"b" => 2}
    """
    return entries.delete(key)


@mesh("Map.size", "(Map<K, V>) -> Int")
def size(entries: Map) -> int:
    """The number of keys.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.size(%{"a" => 1}) == 1
    """
    return len(entries)


@mesh("Map.keys", "(Map<K, V>) -> List<K>")
def keys(entries: Map) -> List:
    """The keys, in order.

    Cost: O(n).

    Example: Map.keys(Map.put(%{"b" => 1}, "a", 2)) == ["b", "a"]
    """
    return List.adopt(entries.keys())


@mesh("Map.values", "(Map<K, V>) -> List<V>")
def values(entries: Map) -> List:
    """The values, in order.

    Cost: O(n).

    Example: Map.values(Map.put(%{"b" => 1}, "a", 2)) == [1, 2]
    """
    return List.adopt(entries.values())


@mesh("Map.to_list", "(Map<K, V>) -> List<(K, V)>")
def to_list(entries: Map) -> List:
    """The keys with their values, in order.

    Cost: O(n).

    Example: Map.to_list(%{"a" => 1}) == [("a", 1)]
    """
    return List.adopt(entries.pairs())


@mesh("Map.from_list", "(List<(K, V)>) -> Map<K, V>")
def from_list(pairs: List) -> Map:
    """The map of the pairs. Of several with one key the last counts, in the place of the
    first.

    Cost: O(n).

    Example: Map.from_list([("a", 1), ("b", 2), ("a", 3)]) == %{"a" => 3, "b" => 2}
    """
    return Map.of_list(pairs.to_python())


@mesh("Map.merge", "(Map<K, V>, Map<K, V>) -> Map<K, V>")
def merge(entries: Map, others: Map) -> Map:
    """The entries of both; the second map counts, its new keys come behind.

    Cost: amortized O(m) for a second map of m entries, O(n + m) in the worst case.

    Example: Map.merge(%{1 => "x"}, %{2 => "y", 1 => "z"}) == %{1 => "z", 2 => "y"}
    """
    return entries.merge(others)


@mesh("Map.merge_with", "(Map<K, V>, Map<K, V>, (V, V) -> V) -> Map<K, V>")
def merge_with(entries: Map, others: Map, function: Callable[[Any, Any], Any]) -> Map:
    """As `Map.merge`; where both have a key, the function makes one value of their two.

    Cost: amortized O(m) for a second map of m entries, O(n + m) in the worst case.

    Example: Map.merge_with(%{"a" => 1}, %{"b" => 3, "a" => 2}, fn x, y -> x + y end)
        == %{"a" => 3, "b" => 3}
    """
    merged = entries
    for key, value in others.pairs():
        before = merged.get(key, ABSENT)
        both = value if before is ABSENT else function(before, value)
        merged = merged.put(key, both)
    return merged


@mesh("Map.filter", "(Map<K, V>, (K, V) -> Bool) -> Map<K, V>")
def filter_entries(entries: Map, predicate: Callable[[Any, Any], bool]) -> Map:
    """The entries for whose key and value the predicate holds.

    Cost: O(n).

    Example: Map.filter(%{"a" => 1, "b" => 2}, fn _, v -> v > 1 end) == %{"b" => 2}
    """
    return Map.from_pairs([pair for pair in entries.pairs() if predicate(*pair)])


@mesh("Map.map_values", "(Map<K, V>, (V) -> W) -> Map<K, W>")
def map_values(entries: Map, function: Callable[[Any], Any]) -> Map:
    """The same keys with what the function makes of their values.

    Cost: O(n).

    Example: Map.map_values(%{"a" => 1}, fn n -> n * 2 end) == %{"a" => 2}
    """
    return entries.with_values([function(value) for value in entries.values()])


@mesh("Map.take", "(Map<K, V>, List<K>) -> Map<K, V>")
def take(entries: Map, wanted: List) -> Map:
    """The entries with one of these keys.

    Cost: O(n + m) for a list of m keys.

    Example: Map.take(%{"a" => 1, "b" => 2}, ["b", "c"]) == %{"b" => 2}
    """
    chosen = Set.from_iterable(wanted)
    return Map.from_pairs([pair for pair in entries.pairs() if pair[0] in chosen])


@mesh("Map.is_empty", "(Map<K, V>) -> Bool")
def is_empty(entries: Map) -> bool:
    """Whether there are no entries.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.is_empty(%{}) == true
    """
    return not len(entries)


@mesh("Map.collect", "(C) -> Map<K, V> where C: Iterable<(K, V)>")
def collect(source: Any) -> Map:
    """The map of the pairs that an iterator still has, as `Map.from_list` makes it.

    Cost: O(n).

    Example: Map.collect(Iter.zip(Iter.from(["a", "b"]), [1, 2])) == %{"a" => 1, "b" => 2}
    """
    return Map.from_pairs(cursor_of(source))
