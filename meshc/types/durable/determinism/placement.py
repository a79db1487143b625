"""The placement check of `Workflow` functions that need a body or a step (E0083).

It reports the calls that `meshc.types.declarations.reachable_code` can see. Any other misplaced
call panics at run time.
"""

from collections.abc import Iterator, Sequence
from typing import Final

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.soft_keywords import is_test_file
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.declarations.reachable_code import Modules, Use, is_ordinary, uses
from meshc.types.environment.refs import LibraryRef, library_name
from meshc.types.typed import TypedModule
from meshrt.library.determinism import Determinism
lazy from meshc.types.durable.determinism.effects import class_of, name_of

_PLACES: Final = {
    Determinism.BODY_ONLY: "the body of a workflow",
    Determinism.STEP_ONLY: "a step",
    Determinism.BODY_OR_STEP: "a workflow or a step",
}
_ELSEWHERE: Final = {
    "Workflow.now": "DateTime.utc_now",
    "Workflow.sleep": "Timer.sleep",
}
# The prefixes of the library functions whose callbacks `uses` does not enter.
_RUN_CALLBACKS: Final = (
    *("Test.run", "Timer.apply_after"),
    *("Sim.", "Job.", "HTTP.", "Lease.", "Singleton."),
)


def uses_workflows(cx: Context) -> bool:
    """Return the value of `Interface.uses_workflows` for the module."""
    return (
        bool(cx.typed.workflows)
        or any(cx.world.others[name].uses_workflows for name in cx.scope.prerequisites)
        or any(
            ref.__class__ is LibraryRef and ref.function.name.startswith("Workflow.")
            for ref in cx.refs.values()
        )
    )


def check_placement(cx: Context, modules: Modules) -> None:
    """Report the misplaced calls in code that cannot run in the body of a workflow."""
    if not cx.world.current.uses_workflows:
        return
    for place, roots, is_step in _entry_points(cx.typed):
        misplaced = (Determinism.BODY_ONLY,) if is_step else _PLACES
        for use in uses(cx.typed, roots, modules, enters=is_ordinary):
            if class_of(use) in misplaced:
                report_misplaced(cx, place, use, use.labels(f"this needs {_place_for(use)}"))


def report_misplaced(cx: Context, place: str, use: Use, labels: Sequence[Label]) -> None:
    """Report that the code which `place` names reaches a use. The first label is the primary."""
    name = name_of(use)
    advice = "move this into a `@step` function"
    if class_of(use) is not Determinism.STEP_ONLY:
        advice = "move this into a `@workflow` function"
    if name in _ELSEWHERE:
        advice += f", or use `{_ELSEWHERE[name]}`"
    cx.error_along(
        "E0083",
        f"`{name}` is allowed only in {_place_for(use)}, but {place} calls it",
        labels,
        helps=[advice],
    )


def _place_for(use: Use) -> str:
    determinism = class_of(use)
    assert determinism is not None
    return _PLACES[determinism]


def _entry_points(module: TypedModule) -> Iterator[tuple[str, list[tree.Node], bool]]:
    """Yield the name and the code of each definition outside of bodies, and if it is a step."""
    for function in module.functions:
        clauses: list[tree.Node] = [definition.clause for definition in function.clauses]
        kind = function.clauses[0].kind
        if kind == "step":
            yield f"step `{function.name}`", clauses + _callbacks(module, clauses), True
        elif (function.name, function.arity) == ("main", 0):
            place = "a test" if is_test_file(module.source.path) else "`main`"
            yield place, clauses + _callbacks(module, clauses), False
    for item in module.tree.items:
        roots: list[tree.Node] = [item]
        if isinstance(item, tree.ServiceDef):
            # `meshc.types.durable.determinism.views` has a stricter rule for `view`.
            roots += (function.clause for function in item.functions if function.name != "view")
        if isinstance(item, tree.ActorDef | tree.ServiceDef | tree.SupervisorDef):
            yield f"`{item.name}`", roots + _callbacks(module, [item]), False
        elif isinstance(item, tree.Let):
            yield "a top-level `let`", [item.value], False


def _callbacks(module: TypedModule, roots: Sequence[tree.Node]) -> list[tree.Node]:
    """Return the clauses of the closures that `roots` run as tests, jobs or request handlers."""
    clauses: list[tree.Node] = []
    for node in (node for root in roots for node in descendants(root)):
        if isinstance(node, tree.Call | tree.Pipe):
            ref, arguments = module.application(node)
            if library_name(ref).startswith(_RUN_CALLBACKS):
                closures = (closure for closure in arguments if isinstance(closure, tree.Closure))
                clauses += (clause for closure in closures for clause in closure.clauses)
    return clauses
