"""The determinism check of views (E0087) and of watches (E0098), and the digests of views.

Any node can compute a row or a watch's value at any time, so their code has no journal and must
have no effect.

That code can call only the deterministic library functions and `Service.key`. The digest tells the
store when its rows are stale, and also covers the types of the key and the state.
"""

from collections.abc import Iterable, Iterator
from typing import Final

from meshc.source import Span
from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.declarations.reachable_code import Modules, Step, Use, definitions_of
from meshc.types.durable.determinism.bodies import chain_notes
from meshc.types.environment.declarations import EntityInfo, ViewInfo
from meshc.types.environment.refs import ClientRef, FunctionRef, GlobalRef
from meshc.types.terms.print import show_stored
from meshc.types.typed import TypedModule
from meshrt.library.determinism import Determinism
from meshrt.library.key_functions import CANCEL_FUNCTION, DELETE_FUNCTION, KEY_FUNCTION
lazy from meshc.types.durable.determinism.code_digest import code_digest
lazy from meshc.types.durable.determinism.column_digest import column_digest
lazy from meshc.types.durable.determinism.effects import Effect, class_of, effect_of, name_of
lazy from meshc.types.durable.determinism.possible_code import (
    PossibleCode,
    initializers,
    is_checked,
)
lazy from meshc.types.durable.determinism.top_level_values import shared_iterators

# The actions whose descriptions for workflows do not fit. The keys are functions or modules.
_ACTIONS: Final = {
    "Entity": "uses entities",
    "Service.attempt": "handles a failed call",
    CANCEL_FUNCTION: "cancels a timer",
    DELETE_FUNCTION: "deletes the key",
    "Metric": "uses metrics",
    "Timer": "uses a timer or the clock",
    "Trace": "uses traces",
    "Workflow": "uses workflows",
}


def check_views(cx: Context, modules: Modules) -> None:
    """Report the views that are not deterministic, and set the digests. Types must be resolved."""
    for name, entity, view in _views(cx.typed):
        clauses = [definition.clause for definition in view.clauses]
        _check_pure(cx, modules, clauses, "E0087", f"the view of `{name}`", "view")
        _set_digests(cx, modules, entity, view)


def check_watches(cx: Context, modules: Modules) -> None:
    """Report the watches that are not deterministic. Types must be resolved."""
    for service in cx.typed.services:
        for watch in service.watches:
            node = watch.definition
            _check_pure(cx, modules, [node], "E0098", f"the watch `{node.name}`", node.name)


def is_repeatable(cx: Context, modules: Modules, roots: Iterable[tree.Node]) -> bool:
    """Return whether the code `roots` is deterministic and has no effects, as a view must be."""
    return next(_violations(cx, modules, roots, ""), None) is None


def _check_pure(
    cx: Context, modules: Modules, roots: Iterable[tree.Node], code: str, subject: str, name: str
) -> None:
    """Report the effects of the view or the watch `name`, whose code is `roots`."""
    # A helper can have many effects, and moving its call corrects all of them.
    reported: set[Span] = set()
    advice = f"do this in a handler, and keep any result that `{name}` needs in the state"
    for use, effect in _violations(cx, modules, roots, advice):
        labels = use.labels(f"this {effect.action}")
        if labels[0].span not in reported:
            reported.add(labels[0].span)
            cx.error_along(
                code,
                f"{subject} must depend only on the state, but `{effect.name}` {effect.action}",
                labels,
                notes=chain_notes(name, use, effect),
                helps=[effect.advice],
            )


def _views(module: TypedModule) -> Iterator[tuple[str, EntityInfo, ViewInfo]]:
    for service in module.services:
        if service.entity is not None and service.entity.view is not None:
            yield service.definition.name, service.entity, service.entity.view


def _violations(
    cx: Context, modules: Modules, roots: Iterable[tree.Node], advice: str
) -> Iterator[tuple[Use, Effect]]:
    values: set[GlobalRef] = set()
    search = PossibleCode(cx.world, modules)
    for root in roots:
        search.add(root, cx.typed)
    for use in search:
        ref = use.ref
        if (effect := _effect(cx, modules, use)) is not None:
            yield use, effect._replace(advice=advice)
        elif isinstance(ref, GlobalRef) and ref not in values and is_checked(modules, ref.module):
            values.add(ref)
            path = (*use.path, Step(use.node, ref.name, use.module, "reads"))
            owner = modules[ref.module]
            for let in initializers(owner, ref):
                for inner, effect in shared_iterators(
                    cx.world, modules, owner, let, ref.name, "turns"
                ):
                    yield inner._replace(path=(*path, *inner.path)), effect


def _effect(cx: Context, modules: Modules, use: Use) -> Effect | None:
    """Describe a use that a view or a watch must not make, or return None."""
    ref, determinism = use.ref, class_of(use)
    if isinstance(ref, ClientRef) and not ref.is_watch and cx.world.service(ref).entity is not None:
        return Effect(name_of(use), "uses an entity")
    if isinstance(ref, FunctionRef) and is_checked(modules, ref.module):
        is_step = definitions_of(modules[ref.module], ref)[0].kind == "step"
        return Effect(ref.name, "is a step") if is_step else None
    if determinism in (None, Determinism.DETERMINISTIC):
        return effect_of(cx.world, use)
    name = name_of(use)
    if name == KEY_FUNCTION:
        return None
    if determinism is Determinism.MUTED:
        return Effect(name, "writes output")
    action = _ACTIONS.get(name) or _ACTIONS.get(name.partition(".")[0])
    return effect_of(cx.world, use) if action is None else Effect(name, action)


def _set_digests(cx: Context, modules: Modules, entity: EntityInfo, view: ViewInfo) -> None:
    # A row is stored with a state of the current type, so no `upgrade` counts towards a digest.
    types = [type_ and show_stored(type_) for type_ in (entity.key, entity.state)]
    # A view can return a part of the state without naming the fields that become its columns.
    stored_fields = view.row.stored_fields if view.row else {}
    sources = [stored_fields.get(name, name) for name, _, _ in view.columns]
    relation = view.name, types, view.columns, sources, view.indexes
    view.digest = code_digest(cx.world, modules, [view.clauses], relation)
    if view.row is not None:
        view.column_digests = {
            name: column_digest(cx.world, modules, view.clauses, entity, view.row, name)
            for name, _, _ in view.columns
        }
