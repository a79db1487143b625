"""Typing rules for expressions and patterns, with one module per topic.

`rules` names the rule of each class of expression. Importing this package fills the table of
`meshc.types.constraints.rule_table` from it.
"""

from meshc.types.expressions import rules

__all__ = ["rules"]
