"""Lookup of traits by name and of impls by type."""

from collections.abc import Hashable, Sequence
from functools import partial

from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import coerce
from meshc.types.constraints.solver import Context, Obligation
from meshc.types.environment.builtin_traits import BUILT_IN_TRAITS, RESERVED_KEYS
from meshc.types.environment.traits import (
    OMITTED_ARGUMENT,
    ImplInfo,
    TraitInfo,
    TraitMethod,
    head_of,
)
from meshc.types.terms.schemes import instantiate_mapped
from meshc.types.terms.subtypes import are_related
from meshc.types.terms.term import (
    INT,
    Scheme,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    children,
    fits_anything,
    free_variables,
    prune,
    substitute,
)
from meshc.types.terms.unify import deeper

_Solved = dict[Hashable, tuple[Type, Type]]


def find_trait(cx: Context, path: Sequence[str]) -> TraitInfo | None:
    """Resolve a trait name, or return None.

    The search order is: this module, names imported explicitly, imported modules, the modules
    that those import, built-in traits.
    """
    name = path[-1]
    world = cx.world
    if len(path) > 1:
        module = cx.scope.module_of(path[-2], name)
        if module is not None and module in world.others:
            return world.others[module].traits.get(name)
    if (local_trait := world.current.traits.get(name)) is not None:
        return local_trait
    imported = cx.scope.names.get(name)
    # A module that is not imported cannot hide a built-in trait.
    others = () if name in RESERVED_KEYS else cx.scope.reachable(world.others)
    modules = [*others, *cx.scope.visible]
    if imported is not None:
        modules.append(imported)
    elif name.rpartition(".")[0] in cx.scope.qualifiers:
        return find_trait(cx, name.rsplit(".", 1))
    for module in reversed(modules):
        interface = world.others.get(module)
        trait = interface.traits.get(name) if interface is not None else None
        if trait is not None:
            return trait
    return BUILT_IN_TRAITS.get(name)


def trait_name(key: str) -> str:
    """Return the source-level name for a trait key."""
    return key.rpartition(".")[2]


def fits(pattern: Type, type_: Type, *, converts: bool = False) -> bool:
    """Return whether two types could unify, without binding any variables.

    If `converts` is true, a type also fits its subtypes and supertypes.
    """
    stack = [(pattern, type_)]
    while stack:
        left, right = stack.pop()
        left, right = prune(left), prune(right)
        if left is right or left.__class__ is TVar or right.__class__ is TVar:
            continue
        if left.__class__ is TCon and right.__class__ is TCon:
            if fits_anything(left) or fits_anything(right):
                continue
            if left.name != right.name or left.module != right.module:
                if converts and are_related(left, right):
                    continue
                return False
            if len(left.args) != len(right.args):
                continue
        elif left.__class__ is not right.__class__:
            con, other = (left, right) if left.__class__ is TCon else (right, left)
            if isinstance(con, TCon) and con.built_in == "Tuple" and isinstance(other, TTuple):
                stack.extend((shape, other) for shape in con.args)
                continue
            return False
        elif len(children(left)) != len(children(right)):
            return False
        stack.extend(zip(children(left), children(right), strict=True))
    return True


def match_arguments(pairs: Sequence[tuple[Type, Type]]) -> dict[TVar, Type]:
    """Match (pattern, type) pairs, and return the types for the variables of the patterns."""
    mapping: dict[TVar, Type] = {}
    stack = list(pairs)
    while stack:
        general, specific = map(prune, stack.pop())
        if isinstance(general, TVar):
            mapping.setdefault(general, specific)
        elif isinstance(general, TCon) and isinstance(specific, TTuple):
            stack.extend((shape, specific) for shape in general.args)
        else:
            stack.extend(zip(children(general), children(specific), strict=False))
    return mapping


def impls_for(cx: Context, key: str, type_: Type) -> list[ImplInfo]:
    """Return the impls of trait `key` that match `type_`, whose constructor must be known."""
    head = head_of(type_)
    candidates = () if head is None else cx.world.traits.impls(key, head)
    return [impl for impl in candidates if fits(impl.target, type_)]


def impl_with(cx: Context, key: str, type_: Type, args: Sequence[Type]) -> ImplInfo | None:
    """Return the only impl of trait `key` with arguments `args` for `type_`.

    Return None if no impl or more than one impl matches.
    """
    impls = [
        impl for impl in impls_for(cx, key, type_) if all(map(fits, impl.args, args, strict=False))
    ]
    return impls[0] if len(impls) == 1 else None


def has_other_output(cx: Context, key: str) -> bool:
    """Return whether any impl of an arithmetic trait has an `Output` other than its operand type.

    If so, an operation on operands of unknown type also has an unknown result type.
    """
    return key in cx.scope.other_outputs or any(
        not fits(output, impl.target) or head_of(output) != head_of(impl.target)
        for impl in cx.world.traits.impls_of(key)
        if (output := impl.associated.get("Output")) is not None
    )


def static_impls(cx: Context, traits: Sequence[TraitInfo], name: str) -> list[ImplInfo]:
    """Return an impl for each type that has the static function `name` of one of `traits`.

    The result is empty for `Default` and `From`, which library types have without an impl.
    """
    keys = (trait.key for trait in traits if trait.key not in ("Default", "From"))
    impls = (impl for key in keys for impl in cx.world.traits.impls_of(key))
    having = (impl for impl in impls if impl.method(name) and not impl.has_self(name))
    return [*{(impl.trait.key, impl.head, impl.target_name): impl for impl in having}.values()]


def static_call_help(cx: Context, traits: Sequence[TraitInfo], name: str) -> list[str]:
    """Return help on calling the static function `name` through a type that implements it."""
    calls = sorted({f"`{impl.target_name}.{name}()`" for impl in static_impls(cx, traits, name)})
    return [f"name the type: {' or '.join(calls[:4])}"] if calls else []


def instance(cx: Context, impl: ImplInfo, type_: Type, span: Span) -> dict[TVar, Type]:
    """Instantiate `impl` for `type_`, and return the substitution for its type variables."""
    mapping: dict[TVar, Type] = {v: cx.fresh() for v in free_variables(impl.variables)}
    if impl.has_bound_types:
        # The bounds determine the variables that the target does not mention, such as `T.Item`.
        variables = tuple(deeper(TTuple(impl.variables), 0))
        bounds = [(v, b.general(impl.source)) for v in variables for b in v.unsolved_bounds()]
        scheme = Scheme(variables, impl.target, tuple((v, b) for v, b in bounds if b and b.types()))
        mapping = instantiate_mapped(scheme, cx.level)[1] or {}
    cx.unify(substitute(impl.target, mapping), type_, span)
    return mapping


def default_instance(
    cx: Context, impl: ImplInfo, name: str, target: Type, span: Span, solved: _Solved | None = None
) -> Type | None:
    """Return the type of the inherited method `name` for `target`, or None for another method.

    Instantiating a default method checks the methods that it calls, which can call it again. All
    of these lookups share one instance of each method, because following every path through a cycle
    takes factorial time. A method with type variables of its own cannot be shared.
    `solved` keeps the instances that depend only on their target for later calls.
    """
    overload = impl.trait.defaults.get(name)
    if overload is None or overload is not impl.method(name) or overload.of is None:
        return None
    if impl.trait.methods[name].variables:
        return None
    instances = cx.default_instances
    key = (impl, name, *(id(prune(part)) for part in children(prune(target))))
    if entry := instances.get(key) or (solved and solved.get(key)):
        return entry[0]
    is_outermost = not instances
    signature, mapping = instantiate_mapped(overload.type, cx.level)
    # The entry keeps the target alive, so that no id is reused.
    instances[key] = signature, target
    try:
        cx.unify(substitute(overload.of, mapping or {}), target, span)
    finally:
        if is_outermost:
            for each, types in instances.items():
                if solved is not None and {*free_variables(types)} <= {*free_variables(types[1:])}:
                    solved[each] = types
            instances.clear()
    return signature


def associated_type(
    cx: Context, impl: ImplInfo, mapping: dict[TVar, Type], name: str, solved: _Solved | None = None
) -> Type | None:
    """Return an impl's definition of a declared or implied associated type (see `TraitInfo`)."""
    if (chosen := impl.associated.get(name)) is not None:
        return substitute(chosen, mapping)
    if name in impl.trait.optional:
        return substitute(impl.target, mapping)
    method, colon, place = name.partition(":")
    overload = impl.method(method) if colon else None
    # Avoid infinite recursion between unannotated default methods that call each other.
    if overload is None or (impl, name) in cx.relating:
        return None
    target = substitute(impl.target, mapping)
    shared = default_instance(cx, impl, method, target, impl.header, solved)
    type_ = prune(shared or cx.instance(overload.type))
    if not isinstance(type_, TFun):
        return None
    if shared is None and impl.has_self(method) and type_.params:
        cx.relating.add((impl, name))
        cx.unify(type_.params[0], target, impl.header)
        cx.relating.discard((impl, name))
    if place.startswith(OMITTED_ARGUMENT):
        declared = impl.trait.methods[method].type
        return match_arguments([(declared, type_)]).get(impl.trait.implied[name])
    if place == "result":
        return type_.result
    at = int(place)
    return type_.params[at] if at < len(type_.params) else None


def relate(
    cx: Context,
    type_: Type,
    key: str,
    args: Sequence[Type],
    associated: dict[str, Type],
    span: Span,
) -> None:
    """Unify a bound's trait arguments and associated types with those of the matching impl.

    `type_` must already be known to implement the trait.
    """
    impl = impl_with(cx, key, type_, args)
    if impl is None:
        for name, expected in associated.items():
            if (actual := _built_in(key, prune(type_), name)) is not None:
                _expect_type(cx, key, name, expected, actual, span)
        return
    mapping = instance(cx, impl, type_, span)
    for expected, arg in zip(args, impl.args, strict=False):
        cx.unify(expected, substitute(arg, mapping), span)
    solved: _Solved = {}
    for name, expected in associated.items():
        if (actual := associated_type(cx, impl, mapping, name, solved)) is not None:
            _expect_type(cx, key, name, expected, actual, span)


def _expect_type(
    cx: Context, key: str, name: str, expected: Type, actual: Type, span: Span
) -> None:
    method, colon, place = name.partition(":")
    if not colon or place.startswith(OMITTED_ARGUMENT):
        failure = cx.unify(expected, actual, span)
    elif place == "result":
        failure = coerce(cx, expected, actual, span)
    else:
        failure = coerce(cx, actual, expected, span)
    if failure is None:
        return
    if not colon:
        label = f"`{name}` of {trait_name(key)} is {{found}} here, but {{expected}} is needed"
    elif place.startswith(OMITTED_ARGUMENT):
        label = f"the type of `{method}` contains {{found}} here, but {{expected}} is needed"
    elif place == "result":
        label = f"`{method}` returns {{found}} here, but {{expected}} is needed"
    else:
        label = f"`{method}` takes {{found}} here, but the argument has type {{expected}}"
    cx.mismatch(failure, expected, actual, span, label, helps=[])


def _built_in(key: str, type_: Type, name: str) -> Type | None:
    """Return an associated type from a built-in implementation of a built-in trait, or None."""
    if name == "Output":
        return type_
    if key == "Iterable" and name == "Item" and isinstance(type_, TCon):
        return element(type_)
    return None


def element(con: TCon) -> Type | None:
    """Return the type of a single `for` variable, or None if `con` is not a built-in iterable."""
    if con.module is not None:
        return None
    if con.name in ("List", "Set", "Map", "Iter") and con.args:
        return con.args[0]
    return INT if con.name == "Range" else None


def instantiate_method(
    cx: Context, method: TraitMethod, mapping: dict[TVar, Type], span: Span
) -> TFun:
    """Return the type of an interface's method, and add its own variables to `mapping`."""
    mapping.update((variable, cx.fresh()) for variable in method.variables)
    for variable, bound in method.bounds:
        assert isinstance(bound, Obligation)
        cx.add_constraint(
            mapping[variable], bound.map_types(partial(substitute, mapping=mapping)), span
        )
    type_ = substitute(method.type, mapping)
    assert isinstance(type_, TFun)
    return type_
