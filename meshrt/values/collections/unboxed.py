"""What emitted code does with lists, queues, maps and sets that are Python's own lists, deques and
dicts (`meshc.optimize.unboxing`), where an expression will not do. The keys of the dicts are plain,
and who changes one is its only owner."""

from __future__ import annotations

import sys

from meshrt.values.collections.chunked import PIECE, updated
from meshrt.values.panic import Panic

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections import defaultdict, deque
    from typing import Any, NoReturn
else:
    from _collections import defaultdict, deque

__mesh_preemptible__ = True

new_deque = deque

_ADDS_IN_ORDER = sys.version_info < (3, 12)


def item_of(items: list[Any], index: int) -> Any:
    """`List.get`."""
    if 0 <= index < len(items):
        return items[index]
    no_item(items, index, "get")


def no_item(items: Any, index: int, function: str = "set") -> NoReturn:
    """The panic of a function of `List` that has been given no index of a list."""
    raise Panic(f"List.{function}: index {index} out of bounds (len {len(items)})")


def items_between(items: list[Any], first: int, last: int) -> list[Any]:
    """`List.slice`."""
    return items[first if first > 0 else 0 : last if last > 0 else 0]


def first_items(items: list[Any], count: int) -> list[Any]:
    """`List.take`, which gives the list itself if that is not longer."""
    return items if count >= len(items) else items[: count if count > 0 else 0]


def items_behind(items: list[Any], count: int) -> list[Any]:
    """`List.drop`."""
    return items[count if count > 0 else 0 :]


def without_head(items: list[Any]) -> list[Any]:
    """`List.tail`."""
    if not items:
        raise Panic("List.tail: empty list")
    return items[1:]


def item_prepended(items: list[Any], item: Any) -> list[Any]:
    """`List.prepend`, in a copy."""
    return [item, *items]


def item_set(items: list[Any], index: int, item: Any) -> list[Any]:
    """`List.set`, in place."""
    if not 0 <= index < len(items):
        no_item(items, index)
    items[index] = item
    return items


def item_appended(items: Any, item: Any) -> Any:
    """`List.append` and `Queue.push`, in place."""
    items.append(item)
    return items


def front_dropped(items: deque[Any]) -> deque[Any]:
    """All but the front of a queue that is not empty, in place."""
    items.popleft()
    return items


def items_appended(items: list[Any], others: list[Any]) -> list[Any]:
    """`List.concat`, in place."""
    items += others
    return items


def float_sum(numbers: list[float]) -> float:
    """`List.sum` of Floats, which are added in their order. From Python 3.12 on `sum` is more exact
    than that."""
    if _ADDS_IN_ORDER and len(numbers) <= PIECE:
        return sum(numbers, 0.0)
    total = 0.0
    for number in numbers:
        total += number
    return total


def entry_put(entries: dict[Any, Any], key: Any, value: Any = None) -> dict[Any, Any]:
    """`Map.put` and `Set.add`, in place."""
    entries[key] = value
    return entries


def entry_deleted(entries: dict[Any, Any], key: Any) -> dict[Any, Any]:
    """`Map.delete` and `Set.remove`, in place."""
    entries.pop(key, None)
    if entries.__sizeof__() >> 10 > len(entries):
        # Nearly all is gone, and to go through a dict takes as long as it has ever been.
        kept = entries.copy()
        entries.clear()
        entries.update(kept)
    return entries


def entries_merged(entries: dict[Any, Any], others: dict[Any, Any]) -> dict[Any, Any]:
    """`Map.merge` and `Set.union`, in place."""
    if len(others) <= PIECE:
        entries.update(others)
    else:
        updated(entries, others.items(), len(others))
    return entries


def keys_in(entries: dict[Any, None], others: dict[Any, None]) -> dict[Any, None]:
    """`Set.intersection`."""
    return {key: None for key in entries if key in others}


def keys_not_in(entries: dict[Any, None], others: dict[Any, None]) -> dict[Any, None]:
    """`Set.difference`."""
    return {key: None for key in entries if key not in others}


def groups_of(values: list[Any], keys: list[Any]) -> dict[Any, list[Any]]:
    """`List.group_by`, of values that have these keys."""
    groups: defaultdict[Any, list[Any]] = defaultdict(list)
    for key, value in zip(keys, values, strict=True):
        groups[key].append(value)
    return dict(groups)
