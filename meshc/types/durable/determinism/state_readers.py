"""The code that reads a stored state, and that `meshc store verify` can run without any effect."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from meshc.syntax import tree
from meshc.types.declarations.reachable_code import Use, definitions_of
from meshc.types.durable.determinism.effects import class_of, effect_of, name_of
from meshc.types.durable.determinism.possible_code import PossibleCode
from meshc.types.durable.determinism.top_level_values import (
    lets_read_by,
    program_world,
    recorded_operation,
)
from meshc.types.terms.print import show_stored
from meshc.types.typed import TypedModule
from meshrt.library.determinism import Determinism


class StateReaders(NamedTuple):
    """The `upgrade` and `view` functions of a program, and the impls that its decoder calls.

    Attributes:
        lets: The top-level `let`s that those without effects may read.
        impure_upgrades: The entity type and the old state type of each `upgrade` that may have an
            effect or depend on its environment. Both are stored names.
    """

    lets: set[tree.Let]
    impure_upgrades: set[tuple[str, str]]


def state_readers(modules: Sequence[TypedModule]) -> StateReaders:
    """Analyse the modules of a checked program."""
    world, all_modules = program_world(modules)
    readers = StateReaders(set(), set())

    def has_effect(use: Use) -> bool:
        if class_of(use) is not None and name_of(use) == "Entity.key":
            return False
        is_step_only = class_of(use) is Determinism.STEP_ONLY
        return bool(is_step_only or effect_of(world, use) or recorded_operation(all_modules, use))

    def add_if_pure(module: TypedModule, clauses: Iterable[tree.FunctionDef]) -> bool:
        code = list(PossibleCode(world, all_modules).add_clauses(clauses, module))
        if any(map(has_effect, code)):
            return False
        readers.lets.update(lets_read_by(all_modules, code))
        return True

    for module in modules:
        for entity in filter(None, (service.entity for service in module.services)):
            add_if_pure(module, entity.view.clauses if entity.view else ())
            for upgrade in entity.upgrades:
                if not add_if_pure(module, upgrade.clauses):
                    readers.impure_upgrades.add((entity.stored_name, show_stored(upgrade.old)))
        # Decoding a map or a set hashes and compares its keys.
        for impl in module.impls:
            for method in impl.methods.values() if impl.trait in ("Eq", "Hash") else ():
                owner = all_modules[method.module]
                add_if_pure(owner, definitions_of(owner, method))
    return readers
