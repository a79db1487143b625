"""The optimization pipeline: all passes, by name and in order.

The first passes run during lowering, because they need types. The others rewrite the Python AST of
a whole module. Each pass can be disabled individually, and a program has the same result with any
subset of them. Tail call elimination is always enabled, because programs rely on it for bounded
stack use.
"""

import ast
from collections.abc import Callable, Collection, Mapping
from typing import NamedTuple

from meshc.effects import Effects
from meshc.lower import assemble, lower, pooled_constants
from meshc.lower.assertions import AssertionsFactory
from meshc.lower.core import ModuleContext, ModulePass, Optimization, Statements
from meshc.lower.pyast.global_names import Exports
from meshc.optimize.bare_results import return_bare_results
from meshc.optimize.cloning import clone_functions
from meshc.optimize.inline_send import inline_sends
from meshc.optimize.join_bytes import join_bytes
from meshc.optimize.lazy_split import make_splits_lazy
from meshc.optimize.linking import Linking, run_alone
from meshc.optimize.ownership.rewrite import change_in_place, store_through_aliases
from meshc.optimize.unboxing.rewrite import unbox
from meshc.types.typed import TypedModule


class Pass(NamedTuple):
    """An optimization pass. `run` is None if the pass is applied during lowering."""

    name: Optimization
    summary: str
    run: ModulePass | Callable[[ModuleContext, Statements], Linking[None]] | None = None


PASSES = (
    Pass("ranges", "omit overflow and bounds checks that integer ranges rule out"),
    Pass("typed-operations", "use Python's own operators where the types allow it"),
    Pass("inline-stdlib", "inline standard library functions of one expression"),
    Pass("inline-callbacks", "turn map, filter, reduce and similar calls into loops"),
    Pass("sequence-assignments", "assign loop variables one by one, so that strings grow in place"),
    Pass("cloning", "give known callers a private copy of a public function", clone_functions),
    Pass("ownership", "update values in place if they have one owner", change_in_place),
    Pass("unboxing", "replace collections with Python lists, deques and dicts", unbox),
    Pass("bare-results", "return `Ok(x)` and `Some(x)` as `x`", return_bare_results),
    Pass("join-bytes", "join the Bytes that a loop appends only once", join_bytes),
    Pass("lazy-split", "split a long string while a loop iterates over it", make_splits_lazy),
    Pass("inline-send", "append to a mailbox without a call in loops", inline_sends),
)

ALL_PASSES: frozenset[str] = frozenset(pass_.name for pass_ in PASSES)

CHECKED_BUILDS: dict[str, AssertionsFactory] = {}
"""The builds with assertions that the tests of the compiler have registered, by name.

A name among the disabled passes selects its build, so the caches keep the builds apart.
"""

# CPython allows 20 nested blocks in a function, and a generator takes one of them.
_MAX_BLOCKS = 19


def passes_after(name: str) -> frozenset[str]:
    """Return the names of the passes that follow the pass `name`. Raises ValueError."""
    names: list[str] = [pass_.name for pass_ in PASSES]
    return frozenset(names[names.index(name) + 1 :])


def generate(
    typed: TypedModule,
    effects: Effects,
    disabled: Collection[str] = (),
    *,
    measured: bool = False,
) -> ast.Module:
    """Return the result of `generate_linked` for a module that is optimized on its own."""
    return run_alone(generate_linked(typed, effects, disabled, measured=measured))


def generate_linked(
    typed: TypedModule,
    effects: Effects,
    disabled: Collection[str] = (),
    *,
    measured: bool = False,
    exports: Mapping[str, Exports] | None = None,
) -> Linking[ast.Module]:
    """Lower and optimize a module, and return a Python AST that is ready for `compile()`.

    This is a coroutine of `meshc.optimize.linking`.

    Args:
        typed: The module.
        effects: The effects of the whole program.
        disabled: The names of the passes to skip. `ALL_PASSES` turns the optimizer off.
        measured: Whether the line table marks each branch, for coverage.
        exports: The Python names of the other modules' definitions, if they are already allocated.

    Raises:
        RecursionError: The code is nested beyond the interpreter's limit.
    """
    for name, assertions in CHECKED_BUILDS.items():
        if name in disabled:
            checked = lower(
                typed, effects, measured=measured, exports=exports, assertions=assertions
            )
            return assemble(*checked)
    if effects.has_breakpoints:
        # A debugger would show the values that the passes have unboxed or updated in place.
        disabled = ALL_PASSES
    passes = [pass_ for pass_ in PASSES if pass_.name not in disabled]
    enabled = frozenset(pass_.name for pass_ in passes)
    module, body = lower(typed, effects, enabled, measured=measured, exports=exports)
    if "inline-callbacks" in enabled and _nesting(body) > _MAX_BLOCKS:
        enabled -= {"inline-callbacks"}
        module, body = lower(typed, effects, enabled, measured=measured, exports=exports)
    for run in (pass_.run for pass_ in passes if pass_.run is not None):
        constants = pooled_constants(module)
        statements = [*constants, *body]
        yield from run(module, statements) or ()
        body = statements[len(constants) :]
    result = assemble(module, body)
    store_through_aliases(result.body)
    return result


def _nesting(body: Statements) -> int:
    """Return the greatest depth of nested loops and `try` blocks in one function."""
    deepest = 0
    stack = [(statement, 0) for statement in body]
    while stack:
        node, depth = stack.pop()
        depth = 0 if isinstance(node, ast.FunctionDef) else depth
        if isinstance(node, ast.For | ast.While | ast.Try):
            depth += 1
        deepest = max(deepest, depth)
        stack += [
            (inner, depth) for part in ("body", "orelse") for inner in getattr(node, part, ())
        ]
    return deepest
