"""Random programs, and random changes of them."""

import itertools
import random
from collections.abc import Callable, Sequence
from copy import deepcopy

from tests.properties.schema_changes.program import (
    INT,
    PARAMETER,
    STRING,
    Definition,
    Member,
    Program,
    Type,
)

STATE_LEVEL = 2
KINDS = "struct", "sum", "entity", "workflow", "step"
MEMBER_PREFIXES = {"struct": "f", "sum": "V", "entity": "Put"}


class NotApplicable(Exception):
    """The program has nothing to which a change applies."""


class Developer:
    """The author of all versions of a program.

    Attributes:
        program: The version that the changes modify.
        history: The versions that have started, in order.
    """

    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self.numbers = itertools.count(1)
        self.history: list[Program] = []
        self.program = Program()
        self._define_type("struct", 0).members.append(self._member("f", [PARAMETER]))
        for level in range(STATE_LEVEL):
            for kind in ("struct", "sum"):
                self._define_type(kind, level)
        state = self._define_type("struct", STATE_LEVEL)
        for level in (3, 4):
            entity = self._define("entity", "Store", level, [(state.identity,)])
            entity.members = [self._handler(entity) for _ in range(rng.randint(1, 2))]
            if rng.random() < 0.5:
                state = self._define_type("struct", STATE_LEVEL)
        if rng.random() < 0.6:
            argument, result, signal = (self._named_type(STATE_LEVEL + 1) for _ in range(3))
            self._define("step", "fetch", 3, [argument, result])
            self._define("workflow", "flow", 4, [argument, signal])

    def change(self, changes: dict[Change, int]) -> str:
        """Apply one of `changes`, whose values are weights, and return its description."""
        while True:
            (change,) = self.rng.choices([*changes], [*changes.values()])
            try:
                return f"{change.__name__}: {change(self)}"
            except NotApplicable:
                continue

    def restore_types(self, earlier: Program) -> None:
        """Add the types of an earlier version that a rollback has removed."""
        for definition in earlier.of_kind("struct", "sum"):
            self.program.setdefault(definition.identity, deepcopy(definition))

    # Parts of programs.

    def _choose[T](self, candidates: Sequence[T]) -> T:
        if not candidates:
            raise NotApplicable
        return self.rng.choice(candidates)

    def _define(self, kind: str, prefix: str, level: int, types: list[Type]) -> Definition:
        number = next(self.numbers)
        self.program[number] = Definition(kind, number, f"{prefix}{number}", level, types=types)
        return self.program[number]

    def _define_type(self, kind: str, level: int) -> Definition:
        definition = self._define(kind, kind.title(), level, [])
        for _ in range(self.rng.randint(2, 3)):
            is_optional = self.rng.random() < 0.6
            member = self._field(level, is_optional) if kind == "struct" else self._variant(level)
            definition.members.append(member)
        return definition

    def _member(self, prefix: str, types: list[Type]) -> Member:
        number = next(self.numbers)
        return Member(number, f"{prefix}{number}", types)

    def _field(self, level: int, is_optional: bool) -> Member:
        member = self._member("f", [self._type(level)])
        if is_optional and not (member.is_optional and self.rng.random() < 0.5):
            member.default = next(self.numbers)
        return member

    def _variant(self, level: int) -> Member:
        return self._member("V", [self._type(level) for _ in range(self.rng.choice([0, 1, 1, 2]))])

    def _handler(self, entity: Definition) -> Member:
        type_ = self._named_type(entity.level)
        handler = self._member("Put", [type_] * self.rng.randint(1, 2))
        handler.parameters = [f"p{next(self.numbers)}" for _ in handler.types]
        return handler

    def _named_type(self, level: int) -> Type:
        types = [d for d in self.program.of_kind("struct", "sum") if d.level < level]
        definition = self.rng.choice(types)
        if definition.is_generic:
            return definition.identity, self._type(min(level, STATE_LEVEL), 1)
        return (definition.identity,)

    def _type(self, level: int, depth: int = 0) -> Type:
        rng = self.rng
        if depth < 2 and rng.random() < (0.5 if level else 0.2) / (1 + depth):
            head = rng.choice(["List", "Map", "Option", "Tuple"])
            return head, *(self._type(level, depth + 1) for _ in range(1 + (head == "Tuple")))
        if level and rng.random() < 0.75:
            return self._named_type(level)
        return rng.choice([INT, STRING])

    def _other_type(self, level: int, type_: Type) -> Type:
        while (other := self._type(level)) == type_:
            pass
        return other

    def _any(self, *kinds: str) -> Definition:
        return self._choose(self.program.in_use(*kinds))

    def _any_member(
        self, *kinds: str, where: Callable[[Member], object] = lambda member: True
    ) -> tuple[Definition, Member]:
        owners = self.program.in_use(*kinds)
        pairs = [(d, m) for d in owners for m in d.members if PARAMETER not in m.types and where(m)]
        return self._choose(pairs)

    def _add(self, owner: Definition, member: Member) -> str:
        owner.members.insert(self.rng.randint(0, len(owner.members)), member)
        return f"{owner.name}.{member.name}"

    def _remove(self, owner: Definition, member: Member) -> str:
        if len(owner.members) == 1:
            raise NotApplicable
        owner.members.remove(member)
        return f"{owner.name}.{member.name}"

    def _former_member(self, *kinds: str) -> tuple[Definition, Member]:
        """Return a copy of a member that an earlier version had."""
        earlier, owner, member = self._choose(
            [
                (earlier, owner, member)
                for owner in self.program.in_use(*kinds)
                for earlier in self.history
                if owner.identity in earlier
                for member in earlier[owner.identity].members
                if owner.member(member.identity) is None
                and not any(_names(member) & _names(other) for other in owner.members)
            ]
        )
        self.restore_types(earlier)
        return owner, deepcopy(member)

    def _rename(self, keeps_data: bool) -> str:
        target: Definition | Member
        if self.rng.random() < 0.5:
            _, target = self._any_member(self.rng.choice(["struct", *MEMBER_PREFIXES]))
        else:
            target = self._any(self.rng.choice(KINDS))
        before = target.full_name
        target.attribute = target.stored_name if keeps_data else ""
        if isinstance(target, Definition) and self.rng.random() < 0.5:
            target.side = 1 - target.side
        else:
            target.name = target.name.rstrip("0123456789") + str(next(self.numbers))
        return f"{before} to {target.full_name}"

    def _swap(self, keeps_data: bool) -> str:
        owner, first = self._any_member(*MEMBER_PREFIXES)
        second = self._choose(
            [m for m in owner.members if m is not first and PARAMETER not in m.types]
        )
        if keeps_data:
            first.attribute, second.attribute = first.stored_name, second.stored_name
        else:
            first.attribute, second.attribute = second.attribute, first.attribute
        first.name, second.name = second.name, first.name
        return f"{first.name} and {second.name} of {owner.name}"

    def _change_state(self, has_upgrade: bool) -> str:
        entity = self._any("entity")
        old = self.program[entity.types[0][0]]
        new = self._define("struct", "Struct", STATE_LEVEL, [])
        new.members = [*deepcopy(old.members[:3]), self._field(STATE_LEVEL, is_optional=False)]
        entity.types = [(new.identity,), *entity.types[not has_upgrade :]]
        return f"{entity.name} from {old.name} to {new.name}"

    # The changes. Each returns a description, or raises `NotApplicable` and modifies nothing.

    def add_optional_field(self) -> str:
        struct = self._any("struct")
        return self._add(struct, self._field(struct.level, is_optional=True))

    def add_required_field(self) -> str:
        struct = self._any("struct")
        return self._add(struct, self._field(struct.level, is_optional=False))

    def remove_optional_field(self) -> str:
        return self._remove(*self._any_member("struct", where=lambda field: field.is_optional))

    def remove_member(self) -> str:
        return self._remove(*self._any_member(self.rng.choice([*MEMBER_PREFIXES])))

    def add_variant(self) -> str:
        owner = self._any("sum")
        return self._add(owner, self._variant(owner.level))

    def add_handler(self) -> str:
        entity = self._any("entity")
        return self._add(entity, self._handler(entity))

    def restore_member(self) -> str:
        return self._add(*self._former_member(*MEMBER_PREFIXES))

    def restore_field_with_another_default(self) -> str:
        struct, field = self._former_member("struct")
        field.default = next(self.numbers)
        return self._add(struct, field)

    def reuse_field_name(self) -> str:
        struct, former = self._former_member("struct")
        field = self._field(struct.level, is_optional=True)
        field.name = former.stored_name
        if any(field.name in _names(other) for other in struct.members):
            raise NotApplicable
        field.types = [self._other_type(struct.level, former.types[0])]
        field.default = next(self.numbers)
        return self._add(struct, field)

    def retype(self) -> str:
        kind = self.rng.choice(["struct", "struct", *MEMBER_PREFIXES])
        owner, member = self._any_member(kind, where=lambda member: member.types)
        member.types[0] = self._other_type(min(owner.level, STATE_LEVEL), member.types[0])
        return f"{owner.name}.{member.name}"

    def change_default(self) -> str:
        # Only a field that a row can lack makes the change matter.
        def is_late(field: Member) -> bool:
            structs = self.history[0].of_kind("struct")
            return not any(struct.member(field.identity) for struct in structs)

        prefers_late = self.rng.random() < 0.8
        struct, field = self._any_member(
            "struct", where=lambda field: field.is_optional and (is_late(field) or not prefers_late)
        )
        field.default = next(self.numbers)
        return f"{struct.name}.{field.name}"

    def gain_or_lose_default(self) -> str:
        struct, field = self._any_member("struct")
        field.default = next(self.numbers) if field.default is None else None
        return f"{struct.name}.{field.name}"

    def reorder_members(self) -> str:
        owner = self._any(*MEMBER_PREFIXES)
        self.rng.shuffle(owner.members)
        return owner.name

    def reorder_parameters(self) -> str:
        entity, handler = self._any_member("entity", where=lambda h: len(h.types) > 1)
        handler.types.reverse()
        handler.parameters.reverse()
        return f"{entity.name}.{handler.name}"

    def rename_with_attribute(self) -> str:
        return self._rename(keeps_data=True)

    def rename(self) -> str:
        return self._rename(keeps_data=False)

    def swap_names_with_attributes(self) -> str:
        return self._swap(keeps_data=True)

    def swap_names(self) -> str:
        return self._swap(keeps_data=False)

    def change_state_with_upgrade(self) -> str:
        return self._change_state(has_upgrade=True)

    def change_state(self) -> str:
        return self._change_state(has_upgrade=False)

    def remove_field_of_upgraded_state(self) -> str:
        entity = self._choose([e for e in self.program.of_kind("entity") if e.types[1:]])
        struct = self.program[entity.types[1][0]]
        return self._remove(struct, self._choose([f for f in struct.members if f.is_optional]))

    def remove_upgrade(self) -> str:
        entity = self._choose([e for e in self.program.of_kind("entity") if e.types[1:]])
        entity.types.pop()
        return entity.name

    def remove_or_restore_entity(self) -> str:
        if len(entities := self.program.of_kind("entity")) > 1:
            return self.program.pop(self.rng.choice(entities).identity).name
        earlier, entity = self._choose(
            [
                (earlier, entity)
                for earlier in self.history
                for entity in earlier.of_kind("entity")
                if entity.identity not in self.program
            ]
        )
        self.restore_types(earlier)
        self.program[entity.identity] = deepcopy(entity)
        return entity.name


def _names(member: Member) -> set[str]:
    return {member.name, member.stored_name}


Change = Callable[[Developer], str]

COMPATIBLE_CHANGES: dict[Change, int] = {
    Developer.add_optional_field: 8,
    Developer.remove_optional_field: 5,
    Developer.restore_member: 3,
    Developer.reuse_field_name: 4,
    Developer.reorder_members: 1,
    Developer.rename_with_attribute: 4,
    Developer.swap_names_with_attributes: 1,
}
"""The changes that should usually be safe, with their weights."""

OTHER_CHANGES: dict[Change, int] = {
    Developer.add_required_field: 1,
    Developer.remove_member: 3,
    Developer.add_variant: 2,
    Developer.add_handler: 1,
    Developer.restore_field_with_another_default: 3,
    Developer.retype: 5,
    Developer.change_default: 8,
    Developer.gain_or_lose_default: 2,
    Developer.reorder_parameters: 1,
    Developer.rename: 10,
    Developer.swap_names: 2,
    Developer.change_state_with_upgrade: 3,
    Developer.change_state: 1,
    Developer.remove_field_of_upgraded_state: 5,
    Developer.remove_upgrade: 3,
    Developer.remove_or_restore_entity: 1,
}
