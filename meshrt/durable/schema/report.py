"""The state of one comparison: the differences so far, and the uses of each type."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from meshrt.durable.schema.difference import Difference, Severity
from meshrt.durable.schema.evidence import AWAITED, READABLE, STRUCT, VALUE_KINDS, VARIANT, Evidence
from meshrt.durable.schema.model import (
    Definition,
    Endpoint,
    Entity,
    Schema,
    Struct,
    Sum,
    Type,
    member_types,
)
from meshrt.durable.schema.renames import (
    Rename,
    Renames,
    TypeRenames,
    as_annotation,
    rename_advice,
    short_name,
)


class Use(NamedTuple):
    """The places in which values of a type occur.

    Attributes:
        entities, workflows: The owners of the stored rows that can contain the values.
        is_key: Whether a value can be inside a key of a map or a member of a set.
        replies, results: The entity types and the workflows whose outcomes can contain the values.
    """

    entities: frozenset[str] = frozenset()
    workflows: frozenset[str] = frozenset()
    is_key: bool = False
    replies: frozenset[str] = frozenset()
    results: frozenset[str] = frozenset()

    def union(self, other: Use) -> Use:
        """Return the places of both uses."""
        return Use(
            self.entities | other.entities,
            self.workflows | other.workflows,
            self.is_key or other.is_key,
            self.replies | other.replies,
            self.results | other.results,
        )

    def evidence(self, kind: str, name: str = "", detail: str = "") -> tuple[Evidence, ...]:
        """Return the evidence in these places, or none if the values are never stored."""
        places = [(self.entities, self.workflows, "")]
        if kind in VALUE_KINDS:
            places.append((self.replies, self.results, AWAITED))
        return tuple(
            Evidence(kind, name, detail, tuple(sorted(entities)), tuple(sorted(workflows)), scope)
            for entities, workflows, scope in places
            if entities or workflows
        )

    def any_value(self, declaration: Struct | Sum) -> tuple[Evidence, ...]:
        """Return the evidence of any value of a type in these places."""
        if isinstance(declaration, Struct):
            return self.evidence(STRUCT, declaration.wire_name)
        return tuple(
            item
            for variant in declaration.variants.values()
            for item in self.evidence(VARIANT, declaration.stored_name, variant.wire_name)
        )


class Report:
    """The differences between `old` and `new`.

    Attributes:
        uses: The use of each struct and sum type that both builds exchange, by its two names.
        replaced: For a type of `new`, the entity types that have it only in the argument of an
            `upgrade`. Its unknown fields do not survive the conversion.
    """

    def __init__(self, old: Schema, new: Schema, is_plausible: Callable[[Rename], bool]) -> None:
        self.old = old
        self.new = new
        self.renames = Renames(old, new, is_plausible)
        self.uses: dict[tuple[str, str], Use] = {}
        self.replaced: dict[str, set[str]] = {}
        self._differences: list[Difference] = []
        self._renamed_types: dict[tuple[str, str], set[Evidence]] = {}

    def add_upgrade(self, text: str, state: Endpoint, is_reversible: bool) -> None:
        """Report the new state type `state`, to which an `upgrade` converts the old one.

        `is_reversible` says that the old build has the opposite `upgrade`.
        """
        if is_reversible:
            self.add(state, "safe", f"{text}, with an upgrade in each direction")
            return
        advice = (
            "the old build cannot read an upgraded state. To allow a rollback, first deploy the "
            f"old program with `fn upgrade(state :: {as_annotation(state.signature, self.new)})`"
        )
        self.add(state, "staged", f"{text}, with an upgrade", advice)

    def add(
        self,
        definition: Definition,
        severity: Severity,
        text: str,
        advice: str = "",
        evidence: tuple[Evidence, ...] = (),
        *,
        is_silent: bool = False,
        is_suspicion: bool = False,
        stranded: tuple[Evidence, ...] = (),
    ) -> None:
        """Report a difference at the place of `definition`."""
        if is_silent:
            # Any other read of an outcome fails with an error, which only a run cannot get past.
            evidence = tuple(replace(item, scope=item.scope and READABLE) for item in evidence)
        elif self.old.workflows.keys().isdisjoint(self.new.workflows):
            evidence = tuple(item for item in evidence if not item.scope)
        flags = is_silent, is_suspicion
        self._differences.append(
            Difference(severity, text, advice, definition.place, evidence, *flags, stranded)
        )

    def add_rename(
        self,
        kind: str,
        subject: str,
        old: Definition,
        new: Definition,
        evidence: tuple[Evidence, ...],
        *,
        is_silent: bool = False,
        others: Sequence[Definition] = (),
        stranded: tuple[Evidence, ...] = (),
    ) -> None:
        """Report that `subject`, which describes `old`, appears to have become `new`.

        `others` are the less likely successors.
        """
        if old.source_name == new.source_name:
            change = f"changed its stored name from {old.stored_name} to {new.stored_name}"
        elif short_name(old.source_name) == short_name(new.source_name):
            change = f"appears to have moved to {new.source_name}"
        else:
            change = f"appears to be renamed to {new.source_name}"
        text, advice = f"{subject} {change}", rename_advice(old, new, kind, others)
        self.add(
            new,
            "breaking",
            text,
            advice,
            evidence,
            is_silent=is_silent,
            is_suspicion=True,
            stranded=stranded,
        )

    def blame(self, renamed: TypeRenames, evidence: Iterable[Evidence]) -> None:
        """Attribute a changed signature to renamed types, each of which is reported once."""
        for names in renamed.items():
            self._renamed_types.setdefault(names, set()).update(evidence)

    def compare_endpoints(
        self,
        subject: str,
        old: Endpoint,
        new: Endpoint,
        advice: str,
        evidence: tuple[Evidence, ...] = (),
        stranded: tuple[Evidence, ...] = (),
    ) -> bool:
        """Report a changed signature, with `advice`, or a changed order of the parameters.

        Return whether the endpoints still exchange values of the same types.
        """
        renamed = self.renames.align(old.signature, new.signature)
        if renamed is None:
            text = f"{subject} changed from {old.signature} to {new.signature}"
            self.add(new, "breaking", text, advice, evidence, stranded=stranded)
            return False
        self.blame(renamed, evidence)
        if moved := _moved_names(old, new):
            # The values are sent by position, so they would be exchanged without any error.
            text = f"{subject} changed the position of {moved}"
            order = ", ".join(name or "_" for name in old.parameters)
            advice = f"restore the order `({order})`"
            self.add(new, "breaking", text, advice, evidence, is_silent=True, stranded=stranded)
        return True

    def follow(self, old: Endpoint, new: Endpoint, accepted: Use, returned: Use) -> None:
        """Record the uses of the types that the arguments and the result can contain."""
        renamed = self.renames.align(old.signature, new.signature) or {}
        pending = [(old.accepts, new.accepts, renamed, accepted)]
        if old.returns is not None and new.returns is not None:
            pending.append((old.returns, new.returns, renamed, returned))
        while pending:
            before, after, renamed, outer = pending.pop()
            for name in before.mentions:
                names = name, renamed.get(name, name)
                first, second = self.old.declaration(name), self.new.declaration(names[1])
                if first is None or second is None:
                    continue
                is_key = outer.is_key or name in before.keys or names[1] in after.keys
                use = outer._replace(is_key=is_key).union(self.uses.get(names, Use()))
                if self.uses.get(names) != use:
                    self.uses[names] = use
                    pending += [(*part, use) for part in self._common_parts(first, second)]

    def note_upgrades(self, name: str, entity: Entity) -> None:
        """Record the types that the upgrades of `entity` replace, under the rows' type `name`."""
        old_types = [m for upgrade in entity.upgrades.values() for m in upgrade.accepts.mentions]
        if old_types:
            current = self.new.reach(entity.state.accepts.mentions)
            for type_ in sorted(self.new.reach(old_types) - current):
                self.replaced.setdefault(type_, set()).add(name)

    def finish(self) -> list[Difference]:
        """Return the differences, sorted by their places and texts."""
        for (before, after), evidence in self._renamed_types.items():
            old, new = self.old.declaration(before), self.new.declaration(after)
            assert old is not None and new is not None
            evidence.update(self.uses.get((before, after), Use()).any_value(old))
            self.add_rename("type", f"type {old.source_name}", old, new, tuple(sorted(evidence)))
        return sorted(self._differences, key=lambda item: (item.place or (), item.text))

    def _common_parts(
        self, old: Struct | Sum, new: Struct | Sum
    ) -> Iterator[tuple[Type, Type, TypeRenames]]:
        """Yield the types of the fields or variants that are the same in both declarations."""
        after = member_types(new)
        for name, type_ in member_types(old).items() if type(old) is type(new) else ():
            renamed = self.renames.align(type_.text, after[name].text) if name in after else None
            if renamed is not None:
                yield type_, after[name], renamed


def _moved_names(old: Endpoint, new: Endpoint) -> str:
    """Return the names that both endpoints have at different positions, separated by commas."""
    # A leading underscore only marks a parameter as unused.
    names = [name.lstrip("_") for name in new.parameters]
    return ", ".join(
        before
        for before, after in zip(old.parameters, names, strict=False)
        if (name := before.lstrip("_")) and name != after and name in names
    )
