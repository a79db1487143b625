"""The determinism check of workflow bodies (E0082)."""

from collections.abc import Iterator, Sequence

from meshc.diagnostics.diagnostic import Label
from meshc.source import Span
from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.declarations.reachable_code import Modules, Step, Use, definitions_of
from meshc.types.durable.determinism.placement import report_misplaced
from meshc.types.environment.refs import GlobalRef, library_name
from meshrt.library.determinism import Determinism
lazy from meshc.types.durable.determinism.effects import Effect, class_of, effect_of
lazy from meshc.types.durable.determinism.outline import version_of
lazy from meshc.types.durable.determinism.possible_code import (
    PossibleCode,
    initializers,
    is_checked,
)
lazy from meshc.types.durable.determinism.top_level_values import startup_effects


def check_determinism(cx: Context, modules: Modules) -> None:
    """Report the workflows that are not deterministic. All types must be resolved.

    This also sets `may_compensate` and the `version` of each workflow.
    """
    for workflow in cx.typed.workflows:
        clauses = definitions_of(cx.typed, workflow.ref)
        # A helper can have many effects, and moving its call into a step corrects all of them.
        reported: set[Span] = set()
        for use, effect in _violations(cx, modules, clauses):
            labels = use.labels(_label(effect))
            if labels[0].span not in reported:
                reported.add(labels[0].span)
                _report(cx, workflow.ref.name, use, effect, labels)
        code = PossibleCode(cx.world, modules).add_clauses(clauses, cx.typed)
        workflow.may_compensate = any(
            library_name(use.ref).partition("/")[0] == "Workflow.on_failure" for use in code
        )
        if not reported:
            workflow.version = version_of(cx.world, modules, workflow.ref).to_json()


def _violations(
    cx: Context, modules: Modules, clauses: Sequence[tree.FunctionDef]
) -> Iterator[tuple[Use, Effect | None]]:
    """Yield each use that the body must not make. The effect is None if only a step may make it."""
    search = PossibleCode(cx.world, modules)
    values: set[GlobalRef] = set()
    for use in search.add_clauses(clauses, cx.typed):
        ref = use.ref
        effect = effect_of(cx.world, use)
        if effect is not None:
            yield use, _with_advice(effect, use.path)
        elif class_of(use) is Determinism.STEP_ONLY:
            yield use, None
        elif isinstance(ref, GlobalRef) and ref not in values and is_checked(modules, ref.module):
            values.add(ref)
            path = (*use.path, Step(use.node, ref.name, use.module, "reads"))
            owner = modules[ref.module]
            for let in initializers(owner, ref):
                for inner, effect in startup_effects(cx.world, modules, owner, let, ref.name):
                    yield inner._replace(path=(*path, *inner.path)), effect


def _with_advice(effect: Effect, path: tuple[Step, ...]) -> Effect:
    """Adapt the advice if a top-level value has the effect, because that cannot use `Workflow`."""
    for step in path:
        if step.verb == "reads":
            return effect._replace(advice=f"use `{step.name}` only in `@step` functions")
    return effect


def _label(effect: Effect | None) -> str:
    return "this needs a step" if effect is None else f"this {effect.action}"


def _report(cx: Context, name: str, use: Use, effect: Effect | None, labels: list[Label]) -> None:
    if effect is None:
        report_misplaced(cx, f"workflow `{name}`", use, labels)
        return
    cx.error_along(
        "E0082",
        f"workflow `{name}` is not deterministic: `{effect.name}` {effect.action}",
        labels,
        notes=chain_notes(name, use, effect),
        helps=[effect.advice],
    )


def chain_notes(root: str, use: Use, effect: Effect) -> list[str]:
    """Return the notes that explain how the function `root` reaches an effect."""
    chain = [root, *(step.name for step in use.path)]
    if chain[-1] != effect.name:
        chain.append(effect.name)
    notes = [f"the chain of calls is {' -> '.join(chain)}"] if use.path else []
    if any(step.verb in ("may call", "refers to") for step in use.path):
        notes.append("a function counts as called if the compiler cannot rule out the call")
    return notes
