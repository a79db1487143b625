"""Heuristics that recognize a definition that was renamed or moved without `@stored`.

A rename looks like a removal and an addition. Unrelated builds can share a store, so an entity type
or a workflow must have more in common with its successor than a signature of built-in types.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from difflib import SequenceMatcher
from typing import Literal, NamedTuple

from meshrt.durable.schema.model import Definition, Endpoint, Entity, Field, Schema, Struct, Sum

Kind = Literal[
    "entity", "workflow", "step", "signal", "type", "field", "variant", "handler", "watch"
]
TypeRenames = dict[str, str]
"""The new stored name of each struct or sum type that appears renamed, by its old one."""

_PUNCTUATION = re.compile(r"([\s(),<>]+)")
_MIN_TYPO_SIMILARITY = 0.8
_MIN_NAME_SIMILARITY = 0.7
_MIN_STEM_LENGTH = 3


class Part(NamedTuple):
    """A reference to a definition in any schema.

    Attributes:
        name: The stored name, or the key of a field.
        parent: The struct, the sum type or the entity type of a member, and otherwise "".
    """

    kind: Kind
    name: str
    parent: str = ""

    def __str__(self) -> str:
        return f"{self.kind} {self.parent} {self.name}"

    def siblings(self, schema: Schema) -> Mapping[str, Definition] | None:
        """Return the definitions of this kind, or None if `schema` lacks the parent."""
        match self.kind:
            case "entity":
                return schema.entities
            case "workflow":
                return schema.workflows
            case "step":
                return schema.steps
            case "signal":
                return dict.fromkeys(schema.signals, Definition())
            case "type":
                return {**schema.structs, **schema.sums}
            case "field" if self.parent in schema.structs:
                return {field.key: field for field in schema.structs[self.parent].fields.values()}
            case "variant" if self.parent in schema.sums:
                return schema.sums[self.parent].variants
            case "handler" if self.parent in schema.entities:
                return schema.entities[self.parent].handlers
        return None

    def find(self, schema: Schema) -> Definition | None:
        """Return the definition in `schema`, or None."""
        return (self.siblings(schema) or {}).get(self.name)


class Rename(NamedTuple):
    """An apparent rename of `old` to `new`, whose definitions are `before` and `after`.

    If the two parts are equal, it is a member that the build appears to have dropped by mistake.
    """

    old: Part
    new: Part
    before: Definition
    after: Definition

    @staticmethod
    def of_fields(parent: str, before: Field, after: Field) -> Rename:
        """Return the rename of a field within the struct `parent`."""
        parts = Part("field", before.key, parent), Part("field", after.key, parent)
        return Rename(*parts, before, after)

    def is_explained_by(self, schema: Schema) -> bool:
        """Return whether `schema` shows another purpose of the new member's `@stored` attribute.

        The attribute then avoids a name that was in use, or refers to another former member.
        """
        before, after = self.before, self.after
        if not (after.explicit_name and self.new.parent):
            return False
        if after.source_name in (before.source_name, before.stored_name):
            return False
        return any(
            member.stored_name == after.source_name
            or member.stored_name == member.source_name == after.explicit_name
            for member in (self.new.siblings(schema) or {}).values()
        )


class Successors(dict[str, str]):
    """The most likely new name for each old one.

    Attributes:
        others: For each old name, the definitions that are less likely its successor.
    """

    def __init__(self) -> None:
        self.others: dict[str, list[Definition]] = {}


def short_name(name: str) -> str:
    """Return a name without its module."""
    return name.rpartition(".")[2]


def as_annotation(text: str, schema: Schema) -> str:
    """Return a printed type of `schema` with the names by which its source refers to types."""
    return "".join(
        short_name(declaration.source_name) if (declaration := schema.declaration(word)) else word
        for word in _PUNCTUATION.split(text)
    )


def is_declared_new(definition: Definition) -> bool:
    """Return whether a definition has `@stored` with its own name, which rules out a rename."""
    return definition.explicit_name == definition.source_name != ""


def _may_succeed(old: Definition, new: Definition) -> bool:
    """Return whether the `@stored` attribute of `new`, if any, allows that it replaces `old`.

    This applies to top-level definitions, whose attributes other programs may have chosen.
    """
    if not new.explicit_name:
        return True
    if is_declared_new(new):
        return False
    # A misspelled attribute would lose the data that it was meant to keep.
    before, after = short_name(old.stored_name), short_name(new.explicit_name)
    similarity = SequenceMatcher(None, before, after).ratio()
    return old.source_name == new.source_name or similarity >= _MIN_TYPO_SIMILARITY


def rename_advice(
    old: Definition, new: Definition, kind: str, others: Sequence[Definition] = ()
) -> str:
    """Return the attributes that resolve an apparent rename of `old` to `new` or to `others`."""
    if old.stored_name.startswith("data:"):
        return "restore the class and the codec of the `:data` type, and declare a second type"
    advice = f'write `@stored("{old.stored_name}")` on `{short_name(new.source_name)}`'
    if others:
        listed = " or ".join(f"`{short_name(other.source_name)}`" for other in others)
        advice += f" (or on {listed}, if that is its new name)"
    if old.stored_name == new.source_name:
        return f"{advice}. If it is a new {kind}, use another name"
    subject = f"`{short_name(new.source_name)}`" if others else "it"
    return f'{advice}. If {subject} is a new {kind}, write `@stored("{new.source_name}")` instead'


class Renames:
    """The apparent renames between two schemas. `is_plausible` can refute each of them."""

    def __init__(self, old: Schema, new: Schema, is_plausible: Callable[[Rename], bool]) -> None:
        self._old = old
        self._new = new
        self.is_plausible = is_plausible

    def successors[D: Definition](
        self,
        kind: Kind,
        old: Mapping[str, D],
        new: Mapping[str, D],
        is_similar: Callable[[D, D], bool],
        parent: str = "",
    ) -> Successors:
        """Pair the names that only `old` has with those of similar definitions that only `new` has.

        If it is unclear which of several names has become a new one, all of them are paired with
        it, because only one may have data.
        """

        def is_candidate(first: str, second: str) -> bool:
            before, after = old[first], new[second]
            if isinstance(before, Field) and isinstance(after, Field):
                rename = Rename.of_fields(parent, before, after)
            else:
                parts = Part(kind, first, parent), Part(kind, second, parent)
                rename = Rename(*parts, before, after)
            return (
                (not is_declared_new(after) if parent else _may_succeed(before, after))
                and not rename.is_explained_by(self._old)
                and is_similar(old[first], new[second])
                and self.is_plausible(rename)
            )

        candidates = [
            (before, after)
            for before in sorted(old.keys() - new.keys())
            for after in sorted(new.keys() - old.keys())
            if is_candidate(before, after)
        ]
        candidates.sort(key=lambda pair: _likeness(old[pair[0]], new[pair[1]]), reverse=True)
        result = Successors()
        for before, after in candidates:
            if before not in result and after not in result.values():
                result[before] = after
        moved = {after for before, after in result.items() if _is_namesake(old[before], new[after])}
        for before, after in candidates:
            if after not in moved and result.setdefault(before, after) != after:
                result.others.setdefault(before, []).append(new[after])
        return result

    def align(self, before: str, after: str) -> TypeRenames | None:
        """Return the renames of types that turn one printed type into another, or else None."""
        if before == after:
            return {}
        first, second = _PUNCTUATION.split(before), _PUNCTUATION.split(after)
        if len(first) != len(second):
            return None
        pairs = sorted({pair for pair in zip(first, second, strict=True) if pair[0] != pair[1]})
        if len(dict(pairs)) == len(pairs) and all(self._is_renamed_type(*pair) for pair in pairs):
            return dict(pairs)
        return None

    def has_same_signature(self, old: Endpoint, new: Endpoint) -> bool:
        """Return whether two signatures are equal, except for renamed types."""
        return self.align(old.signature, new.signature) is not None

    def is_similar_entity(self, old: Entity, new: Entity) -> bool:
        """Return whether two entity types appear to be versions of each other."""
        states = (new.state, *new.upgrades.values())
        has_state = any(self.has_same_signature(old.state, state) for state in states)
        common = [name for name in old.handlers if name in new.handlers]
        if _is_namesake(old, new):
            return has_state or bool(common)
        same = sum(self.has_same_signature(old.handlers[n], new.handlers[n]) for n in common)
        has_handlers = 2 * same > len(old.handlers)
        has_declared_state = has_state and bool(old.state.accepts.mentions)
        has_names = 2 * len(common) > len(old.handlers)
        if _name_similarity(old, new) >= _MIN_NAME_SIMILARITY and has_state and has_names:
            return True
        if old.key_type != new.key_type:
            return has_declared_state and has_names
        if not has_state:
            return has_handlers and same > 1
        if not has_declared_state:
            return has_handlers
        return bool(same) or any(state.signature == old.state.signature for state in states)

    def is_similar_workflow(self, old: Endpoint, new: Endpoint) -> bool:
        """Return whether two workflows appear to be versions of each other."""
        has_signature = self.has_same_signature(old, new)
        if _is_namesake(old, new):
            return has_signature or old.parameters == new.parameters
        before, after = (set(map(short_name, schema.steps)) for schema in (self._old, self._new))
        if not has_signature:
            first, second = ({*filter(None, item.parameters)} for item in (old, new))
            shares_parameters = bool(first & second) and (first <= second or second <= first)
            if _name_similarity(old, new) >= _MIN_NAME_SIMILARITY:
                return shares_parameters or not before.isdisjoint(after)
            has_steps = bool(before) and self._old.steps.keys() <= self._new.steps.keys()
            return shares_parameters and has_steps
        if before and after:
            return not before.isdisjoint(after)
        return old.parameters == new.parameters or bool(old.accepts.mentions)

    def may_be_renamed_type(self, before: str, after: str) -> bool:
        """Return whether the type `after` has replaced `before`, whatever their members are."""
        old, new = self._old.declaration(before), self._new.declaration(after)
        if old is None or new is None or type(old) is not type(new) or not _may_succeed(old, new):
            return False
        return not (self._new.declaration(before) or self._old.declaration(after))

    def _is_renamed_type(self, before: str, after: str) -> bool:
        if not self.may_be_renamed_type(before, after):
            return False
        old, new = self._old.declaration(before), self._new.declaration(after)
        assert old is not None and new is not None
        members, others = _outline(old, self._old), _outline(new, self._new)
        is_similar = members == others or 2 * len(members & others) > len(members)
        rename = Rename(Part("type", before), Part("type", after), old, new)
        return (is_similar or _is_namesake(old, new)) and self.is_plausible(rename)


def _likeness(old: Definition, new: Definition) -> tuple[float, ...]:
    """Return a rank that is greater if `new` is more likely the successor of `old`."""
    similarity = _name_similarity(old, new)
    # Unrelated words share a few letters, which says less than the position.
    resemblance = similarity if similarity >= _MIN_NAME_SIMILARITY else 0.0
    return _is_namesake(old, new), resemblance, old.index == new.index, similarity


def _name_similarity(old: Definition, new: Definition) -> float:
    """Return a number from 0 to 1. A name that contains the other one is always similar."""
    name = short_name(old.stored_name).lower()
    result = 0.0
    for other in (short_name(new.source_name).lower(), short_name(new.stored_name).lower()):
        result = max(result, SequenceMatcher(None, name, other).ratio())
        if min(len(name), len(other)) >= _MIN_STEM_LENGTH and (name in other or other in name):
            result = max(result, _MIN_NAME_SIMILARITY)
    return result


def _is_namesake(old: Definition, new: Definition) -> bool:
    """Return whether two definitions have the same name, except for their modules."""
    names = {short_name(old.source_name), short_name(old.stored_name)}
    return not names.isdisjoint(map(short_name, (new.source_name, new.stored_name)))


def _outline(declaration: Struct | Sum, schema: Schema) -> set[tuple[str, str]]:
    """Return the names and types of a type's members, without the names of the program's types."""
    if isinstance(declaration, Struct):
        texts = {name: field.type.text for name, field in declaration.fields.items()}
    else:
        texts = {name: variant.signature for name, variant in declaration.variants.items()}
    return {
        (name, "".join(word for word in _PUNCTUATION.split(text) if not schema.declaration(word)))
        for name, text in texts.items()
    }
