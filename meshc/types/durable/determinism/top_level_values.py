"""Rules for the top-level values that the body of a workflow reads.

An initializer must be deterministic like the body itself, and two more rules apply. It runs at
every start of the program and has no journal, so it must not use the operations that a body has
recorded. All runs share its value, so that must not hold an iterator, which is mutable.

A closure that may have captured an iterator counts as one. If an initializer calls no function
value, the functions that it mentions are only stored, so a table of steps is allowed.
"""

from collections.abc import Iterable, Iterator, Sequence

from meshc.syntax import tree
from meshc.types.declarations.reachable_code import Modules, Use, definitions_of
from meshc.types.durable.determinism.effects import Effect, class_of, effect_of, name_of
from meshc.types.durable.determinism.possible_code import (
    PossibleCode,
    initializers,
    is_checked,
    parts_of,
)
from meshc.types.environment.declarations import Interface
from meshc.types.environment.global_env import GlobalEnv, Interfaces
from meshc.types.environment.refs import (
    ClientRef,
    FunctionRef,
    GlobalRef,
    LibraryRef,
    LocalRef,
    TraitRef,
)
from meshc.types.terms.term import TFun, Type, built_in_name
from meshc.types.typed import TypedModule
from meshrt.library.determinism import Determinism

_NEED_A_JOURNAL = (Determinism.RECORDED, Determinism.BODY_ONLY, Determinism.BODY_OR_STEP)


def startup_effects(
    world: GlobalEnv, modules: Modules, module: TypedModule, let: tree.Let, name: str
) -> Iterator[tuple[Use, Effect]]:
    """Yield the violations in the `let` of `module` that binds `name`. Paths start in its value."""
    for use in _startup_code(world, modules, module, let):
        operation = recorded_operation(modules, use)
        if operation is not None:
            yield use, Effect(operation, "runs at every start of the program", _advice(name))
    yield from shared_iterators(world, modules, module, let, name, "runs")


def shared_iterators(
    world: GlobalEnv, modules: Modules, module: TypedModule, let: tree.Let, name: str, users: str
) -> Iterator[tuple[Use, Effect]]:
    """Like `startup_effects`, but only for iterators. `users` names the readers, such as "runs"."""
    iterator, advice = f"an iterator that all {users} share", _advice(name)
    parts = list(parts_of(world, modules, [module.types[let.value]], set()))
    if any(map(is_iterator, parts)):
        yield Use(let.value, None, module, ()), Effect(name, f"holds {iterator}", advice)
    elif any(isinstance(part, TFun) for part in parts):
        for use in filter(_may_create_iterator, _startup_code(world, modules, module, let)):
            yield use, Effect(name, f"may capture {iterator}", advice)


def _advice(name: str) -> str:
    return f"replace the top-level `let {name}` with a function, and call that"


def lets_of_workflows(modules: Sequence[TypedModule]) -> set[tree.Let]:
    """Return the top-level `let`s that the bodies of a checked program's workflows may read."""
    world, all_modules = program_world(modules)
    search = PossibleCode(world, all_modules)
    for module in modules:
        for function in module.functions:
            for definition in function.clauses if function.kind == "workflow" else ():
                search.add(definition.clause, module)
    return _lets_read_by(all_modules, search)


def lets_of_decoders(modules: Sequence[TypedModule]) -> set[tree.Let]:
    """Return the top-level `let`s that the deterministic impls of `Eq` and `Hash` may read.

    Decoding a map or a set hashes and compares its keys.
    """
    world, all_modules = program_world(modules)

    def has_effect(use: Use) -> bool:
        is_step_only = class_of(use) is Determinism.STEP_ONLY
        return bool(is_step_only or effect_of(world, use) or recorded_operation(all_modules, use))

    lets: set[tree.Let] = set()
    for impl in [impl for module in modules for impl in module.impls]:
        for method in impl.methods.values() if impl.trait in ("Eq", "Hash") else ():
            owner = all_modules[method.module]
            search = PossibleCode(world, all_modules)
            code = list(search.add_clauses(definitions_of(owner, method), owner))
            if not any(map(has_effect, code)):
                lets |= _lets_read_by(all_modules, code)
    return lets


def program_world(modules: Sequence[TypedModule]) -> tuple[GlobalEnv, Modules]:
    """Return the arguments of a `PossibleCode` that searches a whole checked program."""
    interfaces = Interfaces({module.name: module.interface for module in modules})
    world = GlobalEnv(Interface(""), interfaces, sees_all=True)
    return world, Modules(modules[-1], {module.name: module for module in modules})


def _lets_read_by(modules: Modules, code: Iterable[Use]) -> set[tree.Let]:
    """Return the top-level `let`s whose values `code` mentions."""
    refs = [use.ref for use in code if isinstance(use.ref, GlobalRef)]
    return {let for ref in refs for let in initializers(modules[ref.module], ref)}


def _startup_code(
    world: GlobalEnv, modules: Modules, module: TypedModule, let: tree.Let
) -> list[Use]:
    """Return the code that an initializer may run. If it calls no value, it only stores them."""
    for with_values in (False, True):
        search = PossibleCode(world, modules, with_values=with_values)
        search.add(let.value, module)
        code = list(search)
        if not any(map(_may_call_value, code)):
            break
    return code


def recorded_operation(modules: Modules, use: Use) -> str | None:
    """Return the name of the step, entity handler or `Workflow` function that a use refers to."""
    ref = use.ref
    if isinstance(ref, FunctionRef) and is_checked(modules, ref.module):
        is_step = definitions_of(modules[ref.module], ref)[0].kind == "step"
        return ref.name if is_step else None
    is_request = isinstance(ref, ClientRef) and not ref.is_watch
    return name_of(use) if is_request or class_of(use) in _NEED_A_JOURNAL else None


def _may_call_value(use: Use) -> bool:
    if isinstance(use.node, tree.Call | tree.Pipe) and use.ref is None:
        callee = use.module.application(use.node)[0]
        return callee is None or isinstance(callee, LocalRef | GlobalRef)
    return isinstance(use.ref, LibraryRef) and use.ref.function.signature.count("->") > 1


def _may_create_iterator(use: Use) -> bool:
    if isinstance(use.ref, TraitRef) and use.ref.trait == "Iterable":
        return True
    if isinstance(use.ref, LibraryRef) and "Iter<" in use.ref.function.signature:
        return True
    return is_iterator(use.module.types.get(use.node))


def is_iterator(type_: Type | None) -> bool:
    """Return whether reading a value of the type changes that value."""
    return built_in_name(type_) in ("Iter", "Ptr")
