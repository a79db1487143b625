"""Heuristics that recognize a definition that was renamed or moved without `@stored`.

A rename looks like a removal and an addition. Unrelated builds can share a store, so an entity type
or a workflow must have more in common with its successor than a signature of built-in types.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping
from difflib import SequenceMatcher
from typing import Literal, NamedTuple, TypeVar

from meshrt.schema.model import Definition, Endpoint, Entity, Schema, Struct, Sum

D = TypeVar("D", bound=Definition)
Kind = Literal["entity", "workflow", "step", "type", "field", "variant", "handler", "removal"]
TypeRenames = dict[str, str]
"""The new stored name of each struct or sum type that appears renamed, by its old one."""

_PUNCTUATION = re.compile(r"([\s(),<>]+)")
_MIN_TYPO_SIMILARITY = 0.8


class Rename(NamedTuple):
    """An apparent rename to `name`, which for a field is its key.

    `parent` is the struct, the sum type or the entity type of a member. A `removal` has no new
    name: it is a member that the build appears to have dropped by mistake.
    """

    kind: Kind
    name: str
    parent: str = ""

    def has_parent(self, schema: Schema) -> bool:
        """Return whether this is a member of a definition that `schema` has."""
        if self.kind == "handler":
            return self.parent in schema.entities
        return schema.declaration(self.parent) is not None

    def has_new_name(self, schema: Schema) -> bool:
        """Return whether `schema` already has the renamed definition."""
        names: Collection[str] = ()
        match self.kind:
            case "entity":
                names = schema.entities
            case "workflow":
                names = schema.workflows
            case "step":
                names = schema.steps
            case "type":
                return schema.declaration(self.name) is not None
            case "field" if self.parent in schema.structs:
                names = [field.key for field in schema.structs[self.parent].fields.values()]
            case "variant" if self.parent in schema.sums:
                names = schema.sums[self.parent].variants
            case "handler" if self.parent in schema.entities:
                names = schema.entities[self.parent].handlers
        return self.name in names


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


def may_succeed(old: Definition, new: Definition) -> bool:
    """Return whether the `@stored` attribute of `new`, if any, allows that it replaces `old`."""
    if not new.explicit_name:
        return True
    if is_declared_new(new):
        return False
    # A misspelled attribute would lose the data that it was meant to keep.
    names = short_name(old.stored_name), short_name(new.explicit_name)
    similarity = SequenceMatcher(None, *names).ratio()
    return old.source_name == new.source_name or similarity >= _MIN_TYPO_SIMILARITY


def rename_advice(old: Definition, new: Definition, kind: str) -> str:
    """Return the two attributes that resolve an apparent rename of `old` to `new`."""
    advice = f'write `@stored("{old.stored_name}")` on `{short_name(new.source_name)}`'
    if old.stored_name == new.source_name:
        return f"{advice}. If it is a new {kind}, use another name"
    return f'{advice}. If it is a new {kind}, write `@stored("{new.source_name}")` instead'


class Renames:
    """The apparent renames between two schemas. `is_plausible` can refute each of them."""

    def __init__(self, old: Schema, new: Schema, is_plausible: Callable[[Rename], bool]) -> None:
        self._old = old
        self._new = new
        self.is_plausible = is_plausible

    def successors(
        self,
        old: Mapping[str, D],
        new: Mapping[str, D],
        is_similar: Callable[[D, D], bool],
        rename: Callable[[str], Rename],
    ) -> dict[str, str]:
        """Pair the names that only `old` has with those of similar definitions that only `new` has.

        `rename` describes the rename to a name of `new`. If it is unclear which of several names
        has become a new one, all of them are paired with it, because only one may have data.
        """
        candidates = [
            (before, after)
            for before in sorted(old.keys() - new.keys())
            for after in sorted(new.keys() - old.keys())
            if may_succeed(old[before], new[after])
            and is_similar(old[before], new[after])
            and self.is_plausible(rename(after))
        ]
        candidates.sort(key=lambda pair: not _is_namesake(old[pair[0]], new[pair[1]]))
        pairs: dict[str, str] = {}
        for before, after in candidates:
            if before not in pairs and after not in pairs.values():
                pairs[before] = after
        moved = {after for before, after in pairs.items() if _is_namesake(old[before], new[after])}
        for before, after in candidates:
            if after not in moved:
                pairs.setdefault(before, after)
        return pairs

    def align(self, before: str, after: str) -> TypeRenames | None:
        """Return the renames of types that turn one printed type into another, or else None."""
        if before == after:
            return {}
        first, second = _PUNCTUATION.split(before), _PUNCTUATION.split(after)
        if len(first) != len(second):
            return None
        pairs = {pair for pair in zip(first, second, strict=True) if pair[0] != pair[1]}
        if len(dict(pairs)) == len(pairs) and all(self._is_renamed_type(*pair) for pair in pairs):
            return dict(sorted(pairs))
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
        if old.key_type != new.key_type:
            return False
        same = sum(self.has_same_signature(old.handlers[n], new.handlers[n]) for n in common)
        has_handlers = 2 * same > len(old.handlers)
        if not has_state:
            return has_handlers and same > 1
        if not old.state.accepts.mentions:
            return has_handlers
        return bool(same) or any(state.signature == old.state.signature for state in states)

    def is_similar_workflow(self, old: Endpoint, new: Endpoint) -> bool:
        """Return whether two workflows appear to be versions of each other."""
        has_signature = self.has_same_signature(old, new)
        if _is_namesake(old, new):
            return has_signature or old.parameters == new.parameters
        if not has_signature:
            return False
        before, after = (set(map(short_name, schema.steps)) for schema in (self._old, self._new))
        if before and after:
            return not before.isdisjoint(after)
        return old.parameters == new.parameters or bool(old.accepts.mentions)

    def _is_renamed_type(self, before: str, after: str) -> bool:
        old, new = self._old.declaration(before), self._new.declaration(after)
        if old is None or new is None or type(old) is not type(new) or not may_succeed(old, new):
            return False
        if self._new.declaration(before) or self._old.declaration(after):
            return False
        members, others = _outline(old, self._old), _outline(new, self._new)
        is_similar = members == others or 2 * len(members & others) > len(members)
        return (is_similar or _is_namesake(old, new)) and self.is_plausible(Rename("type", after))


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
