"""The standard library functions that call their last argument only before they return.

Such a callback is part of its caller: the caller suspends if the callback does, and the optimizer
can turn both into one loop (`meshc.lower.inlining`).
"""

PER_ITEM = {
    **dict.fromkeys(("List.map", "List.filter", "List.flat_map", "Range.map", "Range.filter"), 1),
    **dict.fromkeys(("map", "filter", "List.count", "List.filter_map", "List.find_index"), 1),
    **dict.fromkeys(("List.partition", "List.find_map", "List.take_while", "List.drop_while"), 1),
    **dict.fromkeys(("List.any", "List.all", "List.find", "Iter.any", "Iter.all", "Iter.find"), 1),
    **dict.fromkeys(("List.reduce", "Iter.reduce", "reduce"), 2),
}
"""The functions that loop over items, each with the number of its callback's parameters."""

CHAINED = frozenset({"Option.map", "Option.and_then", "Result.map", "Result.and_then"})
WITH_KEYS = frozenset({"List.group_by", "List.max_by", "List.min_by", "List.sort_by"})
_OF_MAPS = ("Map.filter", "Map.map_values", "Map.merge_with", "Map.update")

WITH_CALLBACK = frozenset({*PER_ITEM, *CHAINED, *WITH_KEYS, *_OF_MAPS})
