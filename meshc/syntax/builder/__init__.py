"""The tree builder: converts parse nodes to the AST.

Importing this package registers every rule.

context            `TreeBuilder`, which every rule receives, and the `@rule` registry
patterns           types and patterns
parameters         the parameters of functions, closures and processes
bare_arms          the body of an arm without `->`
blocks             blocks, closures and control flow
expressions        operators, calls and literals
testing            the syntax of test files
decorators         `@cluster`, `@entity`, `@index`, `@sharded`, `@step`, `@stored` and `@workflow`
generics           type parameters and `where` clauses
processes          actors, services and supervisors
items              statements and all other definitions
"""

from meshc.syntax.builder import blocks, expressions, items, patterns, processes, testing
from meshc.syntax.builder.blocks import build_statements
from meshc.syntax.builder.context import RULES, TreeBuilder

__all__ = [
    "RULES",
    "TreeBuilder",
    "blocks",
    "build_statements",
    "expressions",
    "items",
    "patterns",
    "processes",
    "testing",
]
