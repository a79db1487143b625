"""Declaration of a module's interfaces, which precedes its impls and bodies."""

from collections.abc import Sequence

from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.constraints.impl_lookup import fits
from meshc.types.constraints.solver import Context
from meshc.types.declarations.annotations import find_type, type_variables, written_type
from meshc.types.declarations.bounds import declare_bounds
from meshc.types.environment.builtin_traits import BUILT_IN_TRAITS
from meshc.types.environment.functions import Overload
from meshc.types.environment.refs import FunctionRef
from meshc.types.environment.traits import OMITTED_ARGUMENT, TraitInfo, TraitMethod
from meshc.types.terms.term import (
    GENERIC,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    children,
    free_variables,
    substitute,
)
from meshc.types.terms.unify import deeper


def declare_traits(cx: Context) -> None:
    """Declare every interface in the module, registering all names before any method types."""
    traits: list[tuple[TraitInfo, tree.InterfaceDef]] = []
    for item in cx.scope.tree.items:
        if not isinstance(item, tree.InterfaceDef):
            continue
        earlier = cx.world.current.traits.get(item.name)
        if earlier is not None and earlier.definition is not None:
            message = f"interface `{item.name}` already defined"
            cx.redefinition(message, item.name_span, earlier.definition.name_span)
            continue
        trait = TraitInfo(
            f"{cx.scope.name}.{item.name}",
            item.name,
            cx.scope.name,
            TVar(GENERIC),
            type_variables(item.type_params),
            {name: TVar(GENERIC) for name in item.associated},
            definition=item,
            source=cx.source,
        )
        cx.world.current.traits[item.name] = trait
        traits.append((trait, item))
    for trait, item in traits:
        _declare_methods(cx, trait, item)
        _merge_with_built_in(cx, trait)
        cx.world.traits.add_trait(trait)


def _merge_with_built_in(cx: Context, trait: TraitInfo) -> None:
    """Treat an interface as the built-in trait of its name, if it has that trait's signatures.

    It may add methods, unless an earlier module has done so. An omitted annotation represents the
    type in the built-in trait.
    """
    built_in = BUILT_IN_TRAITS.get(trait.name)
    if built_in is None or len(built_in.params) != len(trait.params):
        return
    extensions = (trait, cx.world.traits.by_key[built_in.key])
    if all(other.methods.keys() - built_in.methods.keys() for other in extensions):
        return
    if "Item" in built_in.associated and "Item" not in trait.associated:
        return
    mapping: dict[TVar, Type] = {built_in.self_type: trait.self_type}
    mapping.update(zip(built_in.params, trait.params, strict=True))
    for name, variable in built_in.associated.items():
        if name in trait.associated or name in built_in.optional:
            mapping[variable] = trait.associated.get(name, trait.self_type)
    rigid: dict[TVar, Type] = {
        variable: TCon(f"<{variable.id}>")
        for variable in (trait.self_type, *trait.params, *trait.associated.values())
    }
    omitted: dict[TVar, Type] = {}
    for name, expected in built_in.methods.items():
        method = trait.methods.get(name)
        if method is None:
            if expected.required:
                return
            continue
        rigid.update((variable, TCon(f"<{variable.id}>")) for variable in method.variables)
        type_ = substitute(expected.type, mapping)
        if method.has_self != expected.has_self or not fits(
            substitute(type_, rigid), substitute(method.type, rigid)
        ):
            return
        for part, expected_part in zip(children(method.type), children(type_), strict=True):
            is_closed = all(variable in rigid for variable in free_variables([expected_part]))
            if isinstance(part, TVar) and part not in rigid and is_closed:
                omitted[part] = expected_part
    trait.key, trait.extension = built_in.key, trait.key
    trait.optional = built_in.optional & trait.associated.keys()
    for method in trait.methods.values():
        signature = substitute(method.type, omitted)
        assert isinstance(signature, TFun)
        method.type = signature
    trait.implied = {key: part for key, part in trait.implied.items() if part not in omitted}


def _declare_methods(cx: Context, trait: TraitInfo, item: tree.InterfaceDef) -> None:
    params = trait_params(trait)
    for signature in item.methods:
        earlier = trait.methods.get(signature.name)
        if earlier is not None and earlier.span is not None:
            message = f"method `{signature.name}` of `{trait.name}` already defined"
            cx.redefinition(message, signature.name_span, earlier.span)
            continue
        method = _method(cx, trait, signature, params)
        trait.methods[signature.name] = method
        if signature.body is not None:
            name, arity = f"{trait.name}.{signature.name}", len(signature.params)
            ref = FunctionRef(cx.scope.name, name, arity)
            overload = Overload(ref, cx.fresh(), (as_function(signature),), cx.source, False)
            trait.defaults[signature.name] = overload
            cx.world.current.methods[(name, arity)] = overload


def trait_params(trait: TraitInfo) -> dict[str, Type]:
    """Return the type names that are in scope in an interface's annotations."""
    params: dict[str, Type] = {"Self": trait.self_type}
    assert trait.definition is not None
    params.update(zip(trait.definition.type_params, trait.params, strict=True))
    params.update((f"Self.{name}", variable) for name, variable in trait.associated.items())
    return params


def _method(
    cx: Context, trait: TraitInfo, signature: tree.MethodSignature, params: dict[str, Type]
) -> TraitMethod:
    written = [*(param.annotation for param in signature.params), signature.result]
    own = type_variables(signature.type_params)
    named = dict(zip(signature.type_params, own, strict=True))
    named |= undefined_letters(cx, [*filter(None, written)], params | named)
    params = params | named
    outer = trait_params(trait)
    declare_bounds(cx, [bound for bound in signature.bounds if bound.subject[0] in named], params)
    for bound in signature.bounds if signature.body is None else ():
        if bound.subject[0] not in named:
            message = f"`{signature.name}` can have bounds only on its own type parameters"
            help_ = "move the bound to the impls, or add a default body to the method"
            cx.error("E0070", message, bound.span, label="not one of them", helps=[help_])
    has_self = takes_self(signature.params)
    types: list[Type] = []
    for at, param in enumerate(signature.params):
        if at == 0 and has_self:
            types.append(trait.self_type)
        elif param.annotation is not None:
            types.append(written_type(cx, param.annotation, params))
        else:
            types.append(trait.implied.setdefault(f"{signature.name}:{at}", TVar(GENERIC)))
    if signature.result is not None:
        result = written_type(cx, signature.result, params)
    else:
        result = trait.implied.setdefault(f"{signature.name}:result", TVar(GENERIC))
    type_ = TFun(tuple(types), result)
    variables = [v for v in deeper(TTuple(tuple(named.values())), -1) if v not in outer.values()]
    bounds = [(v, b.general(cx.source) or b) for v in variables for b in v.bounds or ()]
    for variable in variables:
        variable.level, variable.bounds = GENERIC, None
    # Each impl chooses the arguments that an annotation such as `List` omits.
    omitted = [variable for variable in free_variables([type_]) if variable.level != GENERIC]
    for at, variable in enumerate(omitted):
        variable.level, variable.bounds = GENERIC, None
        trait.implied[f"{signature.name}:{OMITTED_ARGUMENT}{at}"] = variable
    return TraitMethod(
        signature.name,
        type_,
        has_self,
        signature.body is None,
        tuple(dict.fromkeys([*named.values(), *variables])),
        signature.name_span,
        tuple(named),
        tuple(bounds),
    )


def takes_self(params: tuple[tree.Param, ...]) -> bool:
    """Return whether the first parameter is the receiver: named `self` or annotated as `Self`."""
    if not params:
        return False
    pattern, annotation = params[0].pattern, params[0].annotation
    named = isinstance(pattern, tree.PName) and pattern.name == "self"
    return named or (isinstance(annotation, tree.TypeName) and annotation.path == ("Self",))


def undefined_letters(
    cx: Context, annotations: Sequence[tree.Node], params: dict[str, Type]
) -> dict[str, TVar]:
    """Return the implicit type variables of a method: undefined names of one uppercase letter."""
    variables: dict[str, TVar] = {}
    for node in (node for root in reversed(annotations) for node in descendants(root)):
        if isinstance(node, tree.TypeName) and len(node.path) == 1 and not node.args:
            name = node.path[0]
            if (
                len(name) == 1
                and name.isupper()
                and name not in params
                and find_type(cx, node.path) is None
            ):
                variables.setdefault(name, TVar(GENERIC))
    return variables


def as_function(signature: tree.MethodSignature) -> tree.FunctionDef:
    """Convert a default method to a function definition."""
    assert signature.body is not None
    return tree.FunctionDef(
        signature.span,
        signature.name,
        signature.name_span,
        False,
        (),
        signature.result,
        signature.bounds,
        tree.Clause(signature.span, signature.params, None, signature.body),
        False,
        None,
        None,
    )
