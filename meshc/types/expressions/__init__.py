"""Typing rules for expressions and patterns, with one module per topic.

Importing this package registers all rules (`meshc.types.constraints.rule_table`).
"""

from meshc.types.expressions import (
    actors,
    calls,
    control,
    functions,
    interpolation,
    literals,
    local_functions,
    loops,
    operators,
    regex,
    structs,
    try_operator,
)

__all__ = [
    "actors",
    "calls",
    "control",
    "functions",
    "interpolation",
    "literals",
    "local_functions",
    "loops",
    "operators",
    "regex",
    "structs",
    "try_operator",
]
