"""Inlining of standard library combinators and small functions.

callbacks            decides which per-element callbacks can be inlined
list_combinators     `List.map`, `filter`, `flat_map` and `reduce`
map_combinators      `Map.update` and `Map.merge_with`
search_combinators   `find` and similar functions, and Option and Result chains
key_functions        the key functions of `sort_by` and `group_by`
pipeline_fusion      fuses the stages of a pipe (deforestation)
small_functions      small user functions that are called in loops
"""
