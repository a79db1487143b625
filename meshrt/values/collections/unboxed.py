"""Helpers for collections that are unboxed to Python lists, deques and dicts.

Generated code calls them for operations that do not fit in an inline expression (see
`meshc.optimize.unboxing`). Dict keys are always native, and the caller of an in-place operation is
the only owner.
"""

from itertools import islice
lazy from collections.abc import Reversible
lazy from typing import Any, NoReturn

from meshrt.values.collections.chunked import CHUNK_SIZE, update_dict
from meshrt.values.native import is_plain
from meshrt.values.panic import Panic

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections import defaultdict, deque
else:
    from _collections import defaultdict, deque

__mesh_preemptible__ = True

new_deque = deque

# From this ratio of sizes on, a second pass over the smaller set costs almost nothing.
_MUCH_LARGER = 8


def item_of(items: list[Any], index: int) -> Any:
    """Implement `List.get`."""
    if 0 <= index < len(items):
        return items[index]
    no_item(items, index, "get")


def no_item(items: Any, index: int, function: str = "set") -> NoReturn:
    """Raise the out-of-bounds panic of `List.<function>`."""
    raise Panic(f"List.{function}: index {index} out of bounds (len {len(items)})")


def end_items(view: Reversible[Any], count: int, backwards: bool = False) -> list[Any]:
    """Return at most `count` items from the start of a dict or its view, or from the end."""
    return [*islice(reversed(view) if backwards else view, count)] if count > 0 else []


def items_between(items: list[Any], first: int, last: int) -> list[Any]:
    """Implement `List.slice`."""
    return items[first if first > 0 else 0 : last if last > 0 else 0]


def first_items(items: list[Any], count: int) -> list[Any]:
    """Implement `List.take`. Return `items` itself if it has at most `count` elements."""
    return items if count >= len(items) else items[: count if count > 0 else 0]


def items_after(items: list[Any], count: int) -> list[Any]:
    """Implement `List.drop`."""
    return items[count if count > 0 else 0 :]


def without_head(items: list[Any]) -> list[Any]:
    """Implement `List.tail`."""
    if not items:
        raise Panic("List.tail: empty list")
    return items[1:]


def item_prepended(items: list[Any], item: Any) -> list[Any]:
    """Implement `List.prepend` by copying."""
    return [item, *items]


def item_set(items: list[Any], index: int, item: Any) -> list[Any]:
    """Implement `List.set` in place."""
    if not 0 <= index < len(items):
        no_item(items, index)
    items[index] = item
    return items


def item_appended(items: Any, item: Any) -> Any:
    """Implement `List.append` and `Queue.push` in place."""
    items.append(item)
    return items


def front_dropped(items: deque[Any]) -> deque[Any]:
    """Remove the front item of a non-empty queue in place."""
    items.popleft()
    return items


def items_appended(items: list[Any], others: list[Any]) -> list[Any]:
    """Implement `List.concat` in place."""
    items += others
    return items


def float_sum(numbers: list[float]) -> float:
    """Add Floats strictly in order, as `List.sum` requires.

    `sum` uses compensated summation, which can produce a different result.
    """
    total = 0.0
    for number in numbers:
        total += number
    return total


def entry_put(entries: dict[Any, Any], key: Any, value: Any = None) -> dict[Any, Any]:
    """Implement `Map.put` and `Set.add` in place."""
    entries[key] = value
    return entries


def entry_deleted(entries: dict[Any, Any], key: Any) -> dict[Any, Any]:
    """Implement `Map.delete` and `Set.remove` in place."""
    entries.pop(key, None)
    if entries.__sizeof__() >> 10 > len(entries):
        # Compact a nearly empty dict, because iteration takes time proportional to its peak size.
        compacted = entries.copy()
        entries.clear()
        entries.update(compacted)
    return entries


def entries_merged(entries: dict[Any, Any], others: dict[Any, Any]) -> dict[Any, Any]:
    """Implement `Map.merge` and `Set.union` in place."""
    if len(others) <= CHUNK_SIZE:
        entries.update(others)
    else:
        update_dict(entries, others.items(), len(others))
    return entries


def keys_in(entries: dict[Any, None], others: dict[Any, None]) -> dict[Any, None]:
    """Implement `Set.intersection`."""
    if len(entries) <= _MUCH_LARGER * len(others):
        return {key: None for key in entries if key in others}
    common = [key for key in others if key in entries]
    if len(common) == 1 and is_plain(common[0]):
        return {common[0]: None}
    # Only a scan reveals the order of a dict's keys, and which of two equal keys it has, such as
    # the Decimals 1.0 and 1.00.
    return dict.fromkeys(islice((key for key in entries if key in others), len(common)))


def keys_deleted(entries: dict[Any, None], others: dict[Any, None]) -> dict[Any, None]:
    """Implement `Set.difference` in place, in time proportional to the smaller set."""
    for key in keys_in(others, entries) if len(others) < len(entries) else keys_in(entries, others):
        entry_deleted(entries, key)
    return entries


def groups_of(values: list[Any], keys: list[Any]) -> dict[Any, list[Any]]:
    """Implement `List.group_by`, given the key of each value."""
    groups: defaultdict[Any, list[Any]] = defaultdict(list)
    for key, value in zip(keys, values, strict=True):
        groups[key].append(value)
    return dict(groups)
