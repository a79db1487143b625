"""`Map`: immutable key-value maps that preserve insertion order.

Each update creates a new version of the map. Operations are fastest on the version that was used
last.

A NaN key is never found. A key that contains a NaN, such as `(nan, 1)`, is found by a lookup with
the same NaN object, although the two keys do not compare equal.
"""

lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import NONE, List, Map, Set, Some, Variant
from meshrt.values.collections.iter import cursor_of
from meshrt.values.collections.undo_log import ABSENT

__mesh_preemptible__ = True


@mesh("Map.new", "() -> Map<K, V>")
def new() -> Map:
    """Return an empty map.

    Cost: O(1).

    Example: Map.new().put("tea", 450)  # => %{"tea" => 450}
    """
    return Map()


@mesh("Map.put", "(Map<K, V>, K, V) -> Map<K, V>")
def put(entries: Map, key: Any, value: Any) -> Map:
    """Return the map with `key` set to `value`. An existing key retains its position.

    Cost: amortized O(1) on the version used last, O(n) in the worst case.

    Example: Map.put(%{"a" => 1}, "a", 2)  # => %{"a" => 2}
    """
    return entries.put(key, value)


@mesh("Map.get", "(Map<K, V>, K) -> V")
def get(entries: Map, key: Any) -> Any:
    """Return the value for `key`.

    Panics if the key is missing. `Map.get_or` and `Map.find` handle a missing key.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.get(%{"a" => "x"}, "a")  # => "x"
    """
    return entries[key]


@mesh("Map.get_or", "(Map<K, V>, K, V) -> V")
def get_or(entries: Map, key: Any, default: Any) -> Any:
    """Return the value for `key`, or `default` if the key is missing.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.get_or(%{"a" => 1}, "b", 7)  # => 7
    """
    return entries.get(key, default)


@mesh("Map.find", "(Map<K, V>, K) -> Option<V>")
def find(entries: Map, key: Any) -> Variant:
    """Return the value for `key`, or `None` if the key is missing.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.find(%{"a" => 1}, "a")  # => Some(1)
    """
    return NONE if (value := entries.get(key, ABSENT)) is ABSENT else Some(value)


@mesh("Map.has_key", "(Map<K, V>, K) -> Bool")
def has_key(entries: Map, key: Any) -> bool:
    """Return whether the map contains `key`.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.has_key(%{"a" => 1}, "a")  # => true
    """
    return key in entries


@mesh("Map.contains", "(Map<K, V>, K) -> Bool")
def contains(entries: Map, key: Any) -> bool:
    """Return whether the map contains `key`.

    Kept for compatibility. Use `Map.has_key`, which is the same function.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.contains(%{"a" => 1}, "b")  # => false
    """
    return key in entries


@mesh("Map.update", "(Map<K, V>, K, V, (V) -> V) -> Map<K, V>")
def update(entries: Map, key: Any, initial: Any, function: Callable[[Any], Any]) -> Map:
    """Return the map with `function` applied to the value for `key`.

    If the key is missing, it inserts `initial` without calling the function.

    Cost: amortized O(1) on the version used last, O(n) in the worst case.

    Example: Map.update(%{"a" => 1}, "a", 5, fn n -> n + 1 end)  # => %{"a" => 2}
    """
    before = entries.get(key, ABSENT)
    return entries.put(key, initial if before is ABSENT else function(before))


@mesh("Map.delete", "(Map<K, V>, K) -> Map<K, V>")
def delete(entries: Map, key: Any) -> Map:
    """Return the map without `key`. A missing key is not an error.

    Cost: amortized O(1) on the version used last, O(n) in the worst case.

    Example: Map.delete(%{"a" => 1, "b" => 2}, "a")  # => %{"b" => 2}
    """
    return entries.delete(key)


@mesh("Map.size", "(Map<K, V>) -> Int")
def size(entries: Map) -> int:
    """Return the number of entries.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.size(%{"a" => 1})  # => 1
    """
    return len(entries)


@mesh("Map.keys", "(Map<K, V>) -> List<K>")
def keys(entries: Map) -> List:
    """Return the keys in insertion order.

    If `head`, `last`, `take`, `length` or `is_empty` follows in the same expression, only the
    necessary entries are listed. That also applies to `Map.values`, `Map.to_list` and
    `Set.to_list`.

    Cost: O(n).

    Example: Map.keys(Map.put(%{"b" => 1}, "a", 2))  # => ["b", "a"]
    """
    return List.adopt(entries.keys())


@mesh("Map.values", "(Map<K, V>) -> List<V>")
def values(entries: Map) -> List:
    """Return the values in insertion order.

    Cost: O(n).

    Example: Map.values(Map.put(%{"b" => 1}, "a", 2))  # => [1, 2]
    """
    return List.adopt(entries.values())


@mesh("Map.to_list", "(Map<K, V>) -> List<(K, V)>")
def to_list(entries: Map) -> List:
    """Return the key-value pairs in insertion order.

    Cost: O(n).

    Example: Map.to_list(%{"a" => 1})  # => [("a", 1)]
    """
    return List.adopt(entries.pairs())


@mesh("Map.from_list", "(List<(K, V)>) -> Map<K, V>")
def from_list(pairs: List) -> Map:
    """Create a map from key-value pairs.

    A duplicate key gets its last value and the position of its first occurrence.

    Cost: O(n).

    Example: Map.from_list([("a", 1), ("b", 2), ("a", 3)])  # => %{"a" => 3, "b" => 2}
    """
    return Map.of_list(pairs.to_python())


@mesh("Map.merge", "(Map<K, V>, Map<K, V>) -> Map<K, V>")
def merge(entries: Map, others: Map) -> Map:
    """Merge two maps, preferring the values of the second. New keys are added at the end.

    Cost: amortized O(m) for a second map of m entries, O(n + m) in the worst case.

    Example: Map.merge(%{1 => "x"}, %{2 => "y", 1 => "z"})  # => %{1 => "z", 2 => "y"}
    """
    return entries.merge(others)


@mesh("Map.merge_with", "(Map<K, V>, Map<K, V>, (V, V) -> V) -> Map<K, V>")
def merge_with(entries: Map, others: Map, function: Callable[[Any, Any], Any]) -> Map:
    """Merge two maps like `Map.merge`, using `function` to combine the values of a shared key.

    Cost: amortized O(m) for a second map of m entries, O(n + m) in the worst case.

    Example: Map.merge_with(%{"a" => 1}, %{"b" => 3, "a" => 2}, fn x, y -> x + y end)
             # => %{"a" => 3, "b" => 3}
    """
    merged = entries
    for key, value in others.pairs():
        before = merged.get(key, ABSENT)
        both = value if before is ABSENT else function(before, value)
        merged = merged.put(key, both)
    return merged


@mesh("Map.filter", "(Map<K, V>, (K, V) -> Bool) -> Map<K, V>")
def filter_entries(entries: Map, predicate: Callable[[Any, Any], bool]) -> Map:
    """Return the entries whose key and value satisfy `predicate`.

    Cost: O(n).

    Example: Map.filter(%{"a" => 1, "b" => 2}, fn _, v -> v > 1 end)  # => %{"b" => 2}
    """
    return Map.from_pairs([pair for pair in entries.pairs() if predicate(*pair)])


@mesh("Map.map_values", "(Map<K, V>, (V) -> W) -> Map<K, W>")
def map_values(entries: Map, function: Callable[[Any], Any]) -> Map:
    """Apply `function` to each value, leaving the keys unchanged.

    Cost: O(n).

    Example: Map.map_values(%{"a" => 1}, fn n -> n * 2 end)  # => %{"a" => 2}
    """
    return entries.with_values([function(value) for value in entries.values()])


@mesh("Map.take", "(Map<K, V>, List<K>) -> Map<K, V>")
def take(entries: Map, wanted: List) -> Map:
    """Return the entries whose keys are in `wanted`.

    Cost: O(n + m) for a list of m keys.

    Example: Map.take(%{"a" => 1, "b" => 2}, ["b", "c"])  # => %{"b" => 2}
    """
    chosen = Set.from_iterable(wanted)
    return Map.from_pairs([pair for pair in entries.pairs() if pair[0] in chosen])


@mesh("Map.is_empty", "(Map<K, V>) -> Bool")
def is_empty(entries: Map) -> bool:
    """Return whether the map is empty.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Map.is_empty(%{})  # => true
    """
    return not len(entries)


@mesh("Map.collect", "(C) -> Map<K, V> where C: Iterable<(K, V)>")
def collect(source: Any) -> Map:
    """Collect the remaining key-value pairs of an iterator into a map, like `Map.from_list`.

    Cost: O(n).

    Example: Map.collect(Iter.zip(Iter.from(["a", "b"]), [1, 2]))  # => %{"a" => 1, "b" => 2}
    """
    return Map.from_pairs(cursor_of(source))
