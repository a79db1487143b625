"""The check that no step calls another step that reads its idempotency key (E0088).

The runtime blocks the runs whose calls `meshc.types.declarations.reachable_code` cannot see.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from typing import Final

from meshc.source import Span
from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.declarations.reachable_code import (
    Modules,
    Step,
    Use,
    definitions_of,
    is_ordinary,
    uses,
)
from meshc.types.durable.determinism.possible_code import PossibleCode
from meshc.types.environment.refs import FunctionRef, LibraryRef
from meshc.types.typed import TypedModule

_KEY: Final = "Workflow.idempotency_key"
_DERIVED_KEY: Final = f"{_KEY}/1"

_Search = Callable[[FunctionRef], Sequence[Use]]
"""A function that returns a step's own reads of the key, and its calls of steps."""


def check_step_keys(cx: Context, others: Mapping[str, TypedModule]) -> None:
    """Report the nested steps that read a key, and set `may_have_nested_keys` of each step.

    `others` are the modules that were checked earlier.
    """
    # Reading the bodies of other modules would make this one depend on all their edits.
    names = [name for name, interface in cx.world.others.items() if interface.uses_workflows]
    modules = Modules(cx.typed, others, only=names)

    def clauses_of(step: FunctionRef) -> list[tree.Clause]:
        return [definition.clause for definition in definitions_of(modules[step.module], step)]

    @cache
    def evident(step: FunctionRef) -> list[Use]:
        module = modules[step.module]
        reached = uses(module, clauses_of(step), modules, with_values=True, enters=is_ordinary)
        return [use for use in reached if _is_relevant(use, modules)]

    @cache
    def possible(step: FunctionRef) -> list[Use]:
        search = PossibleCode(cx.world, modules)
        for clause in clauses_of(step):
            search.add(clause, modules[step.module])
        return [use for use in search if _is_relevant(use, modules)]

    for step in cx.typed.steps:
        reported: set[Span] = set()
        for inner, read in _nested_reads(step.ref, evident):
            if (span := read.path[0].node.span) not in reported:
                reported.add(span)
                _report(cx, step.ref.name, inner.name, read)
        step.may_have_nested_keys = (
            bool(reported)
            or any(_nested_reads(step.ref, possible))
            or _derives_keys(possible(step.ref))
        )
    cx.typed.inspected |= modules.inspected


def _is_relevant(use: Use, modules: Modules) -> bool:
    ref = use.ref
    if isinstance(ref, FunctionRef) and ref.module in modules:
        return any(step.ref == ref for step in modules[ref.module].steps)
    return isinstance(ref, LibraryRef) and ref.function.name in (_KEY, _DERIVED_KEY)


def _derives_keys(reached: Iterable[Use]) -> bool:
    refs = (use.ref for use in reached)
    return any(isinstance(ref, LibraryRef) and ref.function.name == _DERIVED_KEY for ref in refs)


def _nested_reads(outer: FunctionRef, search: _Search) -> Iterator[tuple[FunctionRef, Use]]:
    """Yield each read of a key in a step that `outer` reaches, with that step, nearest first."""
    pending: list[tuple[FunctionRef, tuple[Step, ...]]] = [(outer, ())]
    entered: set[FunctionRef] = set()
    for step, start in pending:
        for use in search(step):
            path = start + use.path
            if not isinstance(use.ref, FunctionRef):
                if start:
                    yield step, use._replace(path=path)
            elif use.ref not in entered:
                entered.add(use.ref)
                pending.append((use.ref, (*path, Step(use.node, use.ref.name, use.module))))


def _report(cx: Context, outer: str, inner: str, read: Use) -> None:
    first, *rest = read.labels("this reads the key")
    chain = " -> ".join([outer, *(call.name for call in read.path), _KEY])
    cx.error(
        "E0088",
        f"step `{outer}` calls step `{inner}`, which reads its idempotency key",
        first.span,
        label=first.text,
        labels=rest,
        notes=[
            f"the chain of calls is {chain}",
            "a nested step has no key, because a retry can make its calls in another order",
        ],
        helps=[
            f"call `{inner}` from the body of the workflow, or move its code into a function "
            f"without `@step` that uses `{_KEY}(name)` with a name for each effect",
            "if Mesh 0.3.0 has run this step, first list its unfinished calls with `meshc compat`",
        ],
    )
