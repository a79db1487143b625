"""The extension point through which the tests of the compiler add assertions to generated code.

`tests/checked_build` implements it. See docs/internals/testing.md.
"""

import ast
from collections.abc import Callable, Iterator, Mapping
from typing import Protocol

from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.names import Globals
from meshc.syntax import tree
from meshc.types.typed import TypedModule


class Assertions(Protocol):
    """The builder of the assertions of one module."""

    def check_value(self, value: ast.expr, node: tree.Node) -> ast.expr:
        """Return an expression that asserts the predictions for `node` and evaluates to `value`."""

    def needs_value(self, node: tree.Expr, *, is_returned: bool) -> bool:
        """Return whether an expression must be lowered to a value, so that it can be asserted."""

    def bindings(self, binder: tree.Block | tree.Let) -> Iterator[tuple[str, tree.Pattern]]:
        """Yield the names that a `let` or the head of a block binds, each with its pattern."""

    def division(self, node: tree.Binary, dividend: ast.expr, divisor: ast.expr) -> list[ast.stmt]:
        """Return the assertions about the operands of a binary operator."""

    def raise_unmatched(self, subject: ast.expr, last_arm: tree.Node) -> ast.stmt:
        """Return the statement that runs if no arm of an exhaustive match matches `subject`."""

    def definition(self) -> list[ast.stmt]:
        """Return the statements that must precede the module's code. Call it after lowering."""


AssertionsFactory = Callable[
    [TypedModule, Mapping[str, TypedModule], AstBuilder, Globals], Assertions
]
"""A function of a module, of all modules by name, and of the module's AST builder and globals."""
