"""The comparison of the bodies of workflows, for `meshc compat OLD NEW`.

The new body on the old paths of its new patches must have the operations of the old body on the new
paths of its retired ones.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from meshc.lower.schema.types import TypeTable
from meshc.source import Span
from meshc.types.declarations.reachable_code import Modules
from meshc.types.durable.determinism.outline import Outline, outline_of
from meshc.types.durable.determinism.top_level_values import program_world
from meshc.types.typed import DurableFunction, TypedModule
from meshrt.durable.schema import versions
from meshrt.durable.schema.difference import Difference
from meshrt.durable.schema.model import Place
from meshrt.durable.schema.versions import Version

_WHEN_SAFE: Final = "deploy this when `meshc workflows check` on the old build says that it is safe"


class _Body:
    """A workflow of the program that consists of `modules`."""

    def __init__(self, modules: Sequence[TypedModule], function: DurableFunction) -> None:
        by_name = {module.name: module for module in modules}
        module = by_name[function.ref.module]
        self._world, _ = program_world(modules)
        self._modules = Modules(module, by_name)
        self._table = TypeTable(by_name, has_places=True)
        self._ref = function.ref
        self.version = Version.from_json(function.version)
        self.may_compensate = function.may_compensate
        self.subject = f"workflow {module.name}.{function.ref.name}"
        self.place = self.place_of(module, function.definition.name_span)

    def place_of(self, module: TypedModule, span: Span) -> Place | None:
        return self._table.place(module.source, span)

    def outline(self, assumed: Mapping[str, bool]) -> Outline:
        return outline_of(self._world, self._modules, self._ref, assumed)


def body_differences(old: Sequence[TypedModule], new: Sequence[TypedModule]) -> list[Difference]:
    """Return the differences between the bodies of the workflows that both programs have."""
    earlier = {function.stored_name: function for module in old for function in module.workflows}
    changes: list[Difference] = []
    for function in (function for module in new for function in module.workflows):
        if function.stored_name in earlier:
            before, after = _Body(old, earlier[function.stored_name]), _Body(new, function)
            changes += [*_patches(before.version, after), *_operations(before, after)]
    return list(dict.fromkeys(changes))


def _patches(old: Version, body: _Body) -> Iterator[Difference]:
    new, place = body.version, body.place
    if len(added := sorted({*new.patches} - {*old.patches})) > 1:
        names = ", ".join(f'"{name}"' for name in added)
        text = f"{body.subject} has several new patches: {names}"
        advice = (
            "a run between two of them takes an old and a new path. Use one name if they belong "
            "together, as a charge and its refund do"
        )
        yield Difference("staged", text, advice, place)
    for name in sorted({*old.patches, *old.deprecated, *new.patches}):
        subject = f'patch "{name}" of {body.subject}'
        if name in new.patches:
            if name not in old.patches:
                yield Difference("safe", f"{subject} was added", place=place)
        elif name in new.deprecated:
            if name in old.patches:
                yield Difference("staged", f"{subject} was deprecated", _WHEN_SAFE, place)
        elif name in old.patches:
            text = f"{subject} was removed, but had not been deprecated"
            yield Difference("breaking", text, versions.DEPRECATE_PATCH.format(name), place)
        else:
            yield Difference("staged", f"deprecated {subject} was removed", _WHEN_SAFE, place)


def _operations(before: _Body, after: _Body) -> Iterator[Difference]:
    old_names, new_names = set(before.version.patches), set(after.version.patches)
    old = before.outline(dict.fromkeys(old_names - new_names, True))
    new = after.outline({name: name in before.version.deprecated for name in new_names - old_names})
    for (struct, field), digest in new.defaults.items():
        if old.defaults.get((struct, field), digest) != digest:
            text = f"{after.subject} uses the changed default of {struct}.{field}"
            yield Difference("breaking", text, "write the old value in its literals", after.place)
    if new.version.has_same_operations(old.version):
        yield from _arguments(old, new, after)
        if before.may_compensate and old.result != new.result:
            text = f"result of {after.subject} changed, and decides whether it compensates"
            advice = f"if an `Err` has become an `Ok`, {versions.ADD_PATCH}"
            yield Difference("staged", text, advice, after.place)
    elif _starts_with(new.events, old.events) and _starts_with(
        new.version.arguments, old.version.arguments
    ):
        text = f"{after.subject} has further operations at its end"
        advice = "unfinished runs perform them too, unless they are under `Workflow.patched`"
        yield Difference("staged", text, advice, after.place)
    else:
        text = f"operations of {after.subject} may have changed without a patch"
        yield Difference("breaking", text, f"if they have, {versions.ADD_PATCH}", after.place)


def _starts_with(items: Sequence[str], prefix: Sequence[str]) -> bool:
    return items[: len(prefix)] == prefix


def _arguments(old: Outline, new: Outline, body: _Body) -> Iterator[Difference]:
    for before, after in zip(old.sites, new.sites, strict=True):
        place = body.place_of(after.module, after.span)
        subject = (
            f"{'duration' if after.duration else 'arguments'} of {after.name} in {body.subject}"
        )
        if not {*before.accepted} <= {*after.accepted, after.duration or None}:
            text = f"the old {subject} will no longer be accepted"
            advice = "deploy this when `meshc workflows check` finds no problems"
            yield Difference("staged", text, advice, place)
        if before.digest == after.digest:
            continue
        if before.duration in after.accepted:
            yield Difference("safe", f"{subject} changed, which the body accepts", place=place)
        else:
            duration = versions.ACCEPT_DURATION.format("OLD" if before.ms is None else before.ms)
            advice = duration if after.duration else versions.ACCEPT_ARGUMENTS
            if not new.version.may_accept(old.version, may_compensate=body.may_compensate):
                advice = versions.ADD_PATCH
            yield Difference("breaking", f"{subject} may have changed", advice, place)
