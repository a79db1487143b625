"""Comparison of the contracts of two builds.

Signatures contain only the names of structs and sum types. The comparison therefore also follows
each unchanged signature to the declarations that it reaches. The class of a changed field depends
on where its struct is used, because a decoder treats an unknown field differently in each place.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from enum import Enum, auto
from typing import Literal, NamedTuple

from meshc.tools.compat.contract import Contract, Endpoint, Place, Server, place_of
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.print import show_parts
from meshc.types.terms.term import TCon, TFun, TTuple, Type, children, prune

Severity = Literal["safe", "staged", "breaking"]


class Difference(NamedTuple):
    """One difference. `place` is in the new build, unless the definition was removed."""

    place: Place
    severity: Severity
    text: str


class _Use(Enum):
    """The places of a value. They differ in what happens to an unknown field of a struct."""

    MESSAGE = auto()  # The field is skipped.
    STATE = auto()  # The field is kept, and written back.
    INSIDE_STATE = auto()  # The state is unreadable.
    KEY = auto()  # A map or set is rejected if two of its keys differ only in that field.


def differences(old: Contract, new: Contract) -> list[Difference]:
    """Return the differences that affect an upgrade from `old` to `new`, sorted by position."""
    return _Comparison(old, new).run()


class _Comparison:
    def __init__(self, old: Contract, new: Contract) -> None:
        self._old = old
        self._new = new
        self._differences: list[Difference] = []
        self._uses: dict[tuple[str | None, str], set[_Use]] = {}

    def run(self) -> list[Difference]:
        self._servers()
        self._functions()
        self._durables("workflow", self._old.workflows, self._new.workflows)
        self._durables("step", self._old.steps, self._new.steps)
        for name in {**self._old.addresses, **self._new.addresses}:
            self._address(name)
        for key, uses in self._uses.items():
            old, new = self._old.types[key], self._new.types[key]
            name = f"{key[0]}.{key[1]}"
            if isinstance(old, StructInfo) and isinstance(new, StructInfo):
                self._fields(name, old, new, uses)
            elif isinstance(old, SumInfo) and isinstance(new, SumInfo):
                self._variants(name, old, new)
            else:
                assert new.source is not None and new.definition is not None
                place = place_of(new.source, new.definition.name_span)
                kind = "struct" if isinstance(new, StructInfo) else "sum type"
                self._report(place, "breaking", f"type {name} became a {kind}")
        return sorted(self._differences)

    def _report(self, place: Place, severity: Severity, text: str) -> None:
        self._differences.append(Difference(place, severity, text))

    def _report_change(self, subject: str, old: Endpoint, new: Endpoint) -> bool:
        """Report a changed signature or order of names. Return whether the signature changed."""
        if old.signature != new.signature:
            text = f"{subject} changed from {old.signature} to {new.signature}"
            self._report(new.place, "breaking", text)
        elif moved := _moved_names(old, new):
            # The values are sent by position, so they would be exchanged without any error.
            self._report(new.place, "breaking", f"{subject} changed the position of {moved}")
        return old.signature != new.signature

    def _endpoints(
        self,
        describe: Callable[[str], str],
        old: Mapping[str, Endpoint],
        new: Mapping[str, Endpoint],
        added: Severity,
    ) -> list[Type]:
        """Compare endpoints by name, and return the types of those that are unchanged."""
        unchanged: list[Type] = []
        for name in {**old, **new}:
            if name not in new:
                self._report(old[name].place, "breaking", f"{describe(name)} was removed")
            elif name not in old:
                self._report(new[name].place, added, f"{describe(name)} was added")
            elif not self._report_change(describe(name), old[name], new[name]):
                unchanged += old[name].types
        return unchanged

    def _servers(self) -> None:
        old, new = self._old.servers, self._new.servers
        for name, server in old.items():
            if name in new:
                self._handlers(name, server, new[name])
                self._storage(name, server, new[name])
                continue
            text = f"{name} was removed"
            if server.state is not None:
                text += f'; if it was renamed, write @entity("{name.partition(" ")[2]}")'
            self._report(server.place, "breaking", text)
        for name, server in new.items():
            if name not in old:
                self._report(server.place, "safe", f"{name} was added")

    def _handlers(self, name: str, old: Server, new: Server) -> None:
        unchanged = self._endpoints(
            lambda handler: f"handler {handler} of {name}", old.handlers, new.handlers, "staged"
        )
        self._reach(unchanged, _Use.MESSAGE)

    def _storage(self, name: str, old: Server, new: Server) -> None:
        if old.state is None or new.state is None:
            return
        if old.key != new.key:
            text = f"key of {name} changed from {old.key or 'none'} to {new.key or 'none'}"
            self._report(new.place, "breaking", text)
        for stored in (old.state, *old.upgrades.values()):
            if stored.signature == new.state.signature:
                self._reach(stored.types, _Use.STATE)
            elif stored.signature in new.upgrades:
                # An upgrade has no place for unknown fields, even in the outermost struct.
                self._reach(stored.types, _Use.INSIDE_STATE)
            elif stored is not old.state:
                text = f"upgrade of {name} from {stored.signature} was removed"
                self._report(
                    stored.place, "breaking", f"{text}; run `meshc entities upgrade` first"
                )
        if old.state.signature != new.state.signature:
            text = f"state of {name} changed from {old.state.signature} to {new.state.signature}"
            if old.state.signature in new.upgrades:
                self._report(new.state.place, "staged", f"{text}, with an upgrade")
            else:
                self._report(new.state.place, "breaking", f"{text}, without an upgrade")
        for signature, upgrade in new.upgrades.items():
            if signature != old.state.signature and signature not in old.upgrades:
                text = f"upgrade of {name} from {signature} was added"
                self._report(upgrade.place, "staged", text)

    def _functions(self) -> None:
        """Compare the functions and actors. The callers in each build need those of the other."""
        old, new = self._old.functions, self._new.functions
        for name in {**old, **new}:
            before, after = old.get(name), new.get(name)
            if before is None:
                if after is not None and after.used:
                    self._report(after.place, "staged", f"{name} was added")
                continue
            if after is not None and before.signature == after.signature:
                if before.used or after.used:
                    self._reach(before.types, _Use.MESSAGE)
                continue
            text = f"{name} was removed"
            if after is not None:
                text = f"{name} changed from {before.signature} to {after.signature}"
            place = (after or before).place
            if before.used:
                self._report(place, "breaking", text)
            elif after is not None and after.used:
                self._report(place, "staged", text)
            else:
                self._report(place, "safe", f"{text}, but no build starts it on another node")

    def _durables(
        self, kind: str, old: Mapping[str, Endpoint], new: Mapping[str, Endpoint]
    ) -> None:
        """Compare workflows or steps. Their values are never written back, unlike states."""
        for name in {**old, **new}:
            subject = f"{kind} {name}"
            if name not in new:
                advice = f'if it was renamed, write @{kind}(name: "{name}")'
                self._report(old[name].place, "breaking", f"{subject} was removed; {advice}")
            elif name not in old:
                is_staged = kind == "step" and self._changes_old_workflow(name)
                severity: Severity = "staged" if is_staged else "safe"
                self._report(new[name].place, severity, f"{subject} was added")
            elif not self._report_change(subject, old[name], new[name]):
                self._reach(old[name].types, _Use.MESSAGE)

    def _changes_old_workflow(self, step: str) -> bool:
        """Return whether a workflow of the old build may call `step` in the new build."""
        # A step without a known caller can still be reached through an impl or a top-level value.
        callers = self._new.callers.get(step, self._new.workflows)
        return any(workflow in self._old.workflows for workflow in callers)

    def _address(self, name: str) -> None:
        old, new = self._old.addresses.get(name, {}), self._new.addresses.get(name, {})
        if len(old) == len(new) == 1 and self._report_change(name, *old.values(), *new.values()):
            return
        unchanged = self._endpoints(lambda type_: f"{name} of type {type_}", old, new, "safe")
        self._reach(unchanged, _Use.MESSAGE)

    def _reach(self, types: Iterable[Type], use: _Use) -> None:
        """Record the use of each declaration that values of `types` can contain in both builds."""
        stack = [(type_, use) for type_ in types]
        # An inferred type can share subterms, and be exponentially large as a tree.
        seen: set[tuple[int, _Use]] = set()
        # The arguments of each type parameter, which are keys if the parameter is one.
        arguments: dict[int, list[Type]] = {}
        while stack:
            type_, use = stack.pop()
            type_ = prune(type_)
            if isinstance(type_, TFun) or (id(type_), use) in seen:
                continue
            seen.add((id(type_), use))
            parts = list(children(type_))
            if isinstance(type_, TCon) and (key := (type_.module, type_.name)) in self._new.types:
                self._uses.setdefault(key, set()).add(use)
                parts += _common_parts(self._old.types[key], self._new.types[key])
                for variable, argument in zip(
                    self._old.types[key].variables, type_.args, strict=False
                ):
                    arguments.setdefault(id(variable), []).append(argument)
                    if (id(variable), _Use.KEY) in seen:
                        stack.append((argument, _Use.KEY))
            elif isinstance(type_, TCon) and type_.built_in in ("Map", "Set"):
                stack += [(part, _Use.KEY) for part in type_.args[:1]]
            elif use is _Use.KEY:
                parts += arguments.get(id(type_), ())
            inner = _Use.INSIDE_STATE if use is _Use.STATE else use
            stack += [(part, inner) for part in parts]

    def _fields(self, name: str, old: StructInfo, new: StructInfo, uses: set[_Use]) -> None:
        # The place in which a decoder cannot skip an unknown field, if there is one.
        strict = "inside a map key or set member" if _Use.KEY in uses else ""
        if _Use.INSIDE_STATE in uses:
            strict = "inside a stored state"
        before, after = _members(old), _members(new)
        added = [field for field in after if field not in before]
        for field, was in before.items():
            subject = f"field {name}.{field}"
            optional = field in old.optional_fields
            if field in after:
                if not self._report_change(subject, was, after[field]) and optional != (
                    field in new.optional_fields
                ):
                    change = "lost its default" if optional else "gained a default"
                    self._report(after[field].place, "breaking", f"{subject} {change}")
                continue
            # The decoder accepts a renamed field with a default, but its values would be lost.
            renamed = next(
                (candidate for candidate in added if after[candidate].signature == was.signature),
                None,
            )
            if renamed is not None:
                added.remove(renamed)
                self._report(
                    after[renamed].place, "breaking", f"{subject} was renamed to {renamed}"
                )
            elif not optional:
                self._report(was.place, "breaking", f"{subject} was removed, and had no default")
            elif strict:
                self._report(was.place, "breaking", f"{subject} was removed {strict}")
            else:
                self._report(was.place, "safe", f"{subject} was removed, and had a default")
        for field in added:
            subject, place = f"field {name}.{field} was added", after[field].place
            if field not in new.optional_fields:
                self._report(place, "breaking", f"{subject} without a default")
            elif strict:
                self._report(place, "staged", f"{subject} with a default {strict}")
            else:
                self._report(place, "safe", f"{subject} with a default")

    def _variants(self, name: str, old: SumInfo, new: SumInfo) -> None:
        self._endpoints(
            lambda variant: f"variant {name}.{variant}", _members(old), _members(new), "staged"
        )


def _moved_names(old: Endpoint, new: Endpoint) -> str:
    """Return the names that both endpoints have at different positions, separated by commas."""
    return ", ".join(
        before
        for before, after in zip(old.names, new.names, strict=True)
        if before is not None and before != after and before in new.names
    )


def _members(info: StructInfo | SumInfo) -> dict[str, Endpoint]:
    """Return the fields of a struct or the variants of a sum type, by name."""

    def format_type(type_: Type) -> str:
        return show_parts(info.variables, {"": type_}).removeprefix(": ")

    if isinstance(info, StructInfo):
        return {
            name: Endpoint(place_of(info.source, info.spans[name]), format_type(type_), (type_,))
            for name, type_ in info.fields.items()
        }
    assert info.source is not None and info.definition is not None
    return {
        node.name: Endpoint(
            place_of(info.source, node.name_span),
            format_type(TTuple(payload)),
            payload,
            names=tuple(name for name, _ in node.fields),
        )
        for node in info.definition.variants
        for payload in [info.variants[node.name].payload]
    }


def _common_parts(old: StructInfo | SumInfo, new: StructInfo | SumInfo) -> list[Type]:
    """Return the types in the fields or variants that are the same in both declarations."""
    after = _members(new)
    return [
        type_
        for name, member in _members(old).items()
        if name in after and after[name].signature == member.signature
        for type_ in member.types
    ]
