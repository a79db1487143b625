"""Inlining of standard library combinators.

callbacks            decides which per-element callbacks can be inlined
list_combinators     `List.map`, `filter`, `flat_map` and `reduce`
map_combinators      `Map.update` and `Map.merge_with`
search_combinators   `find` and similar functions, and Option and Result chains
key_functions        the key functions of `sort_by` and `group_by`
pure_constructors    recognizes values whose construction has no effect
"""
