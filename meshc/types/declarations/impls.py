"""Declaration of impls, and validation against their traits.

This pass reports E0007, E0026, E0040, E0041 and E0095 before any body is checked.

A module sees the traits and impls of the modules that it imports, directly or indirectly. Impls
must not overlap there, so all code that the entry module imports agrees on each impl.

An impl of a built-in trait must be in the module that defines its type, or a type in the trait's
argument (E0095), as in Rust's orphan rule. Every module that can name the type then sees the impl,
so the check of a module never depends on the impls of a later one. The exceptions are the traits in
`LibraryType.replaceable`. Such an impl is not registered with the runtime, so only dictionaries
carry it.
"""

import re
from itertools import permutations

from meshc.diagnostics.diagnostic import Label
from meshc.diagnostics.suggest import did_you_mean, suggest, suggestion_for
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import children
from meshc.types.constraints.impl_lookup import find_trait, fits
from meshc.types.constraints.solver import Context
from meshc.types.declarations.annotations import (
    alias_target,
    exported_elsewhere,
    find_struct_or_sum,
    find_type,
    may_be_unresolved,
    report_type_argument_count,
    written_type,
)
from meshc.types.declarations.bounds import declare_bounds
from meshc.types.declarations.declarations import clause_groups, report_scattered
from meshc.types.declarations.hidden_names import report_hidden
from meshc.types.declarations.interfaces import takes_self, undefined_letters
from meshc.types.environment.builtin_traits import BUILT_IN_TRAITS, RUNTIME_TRAITS
from meshc.types.environment.declarations import (
    AliasInfo,
    StructInfo,
    SumInfo,
    TypeInfo,
    parameter_names,
)
from meshc.types.environment.deriving import default_traits
from meshc.types.environment.functions import Functions, Overload
from meshc.types.environment.refs import FunctionRef
from meshc.types.environment.traits import ImplInfo, TraitInfo, TraitMethod
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ERROR,
    GENERIC,
    UNIT,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    all_subterms,
    built_in_name,
    substitute,
    tuple_of,
)
from meshrt.library.types import LIBRARY_TYPES


def declare_impls(cx: Context) -> None:
    """Declare every impl of the module and check it against its trait."""
    impls: list[ImplInfo] = []
    for item in cx.scope.tree.items:
        if isinstance(item, tree.ImplDef):
            impl = _declare(cx, item)
            if impl is not None:
                impls.append(impl)
    for impl in impls:
        impl.is_registered = _is_registered(cx, impl)
        _check_methods(cx, impl)
        _check_associated(cx, impl)


def _declare(cx: Context, item: tree.ImplDef) -> ImplInfo | None:
    header = header_span(cx, item)
    params: dict[str, Type] = {}
    target = _target(cx, item, header, params)
    if target is None:
        return None
    mentions = [*item.trait_args, *(part for bound in item.bounds for part in children(bound))]
    params.update((name, TVar(1)) for name in undefined_letters(cx, mentions, params))
    variables = tuple(v for v in params.values() if isinstance(v, TVar))
    params["Self"] = target
    declare_bounds(cx, item.bounds, params)
    trait = find_trait(cx, item.trait) or _create_implicit_trait(cx, item)
    if trait.undeclared and trait.module is not None:
        _warn_undeclared(cx, item, trait)
    args = tuple(written_type(cx, arg, params) for arg in item.trait_args)
    if not trait.undeclared and args and len(args) != len(trait.params):
        report_type_argument_count(
            cx, f"trait `{trait.name}`", header, len(trait.params), len(args)
        )
        args = ()
    if not args:
        args = tuple(TVar(1) for _ in trait.params)
        variables = (*variables, *(arg for arg in args if isinstance(arg, TVar)))
    impl = ImplInfo(trait, args, target, variables, item, cx.source, header, params, cx.scope.name)
    _identify(cx, impl, target)
    unique = _is_unique(cx, impl)
    if unique:
        _check_placement(cx, impl)
    for name, annotation in item.associated:
        params[f"Self.{name}"] = impl.associated[name] = written_type(cx, annotation, params)
    impl.has_bound_types = any(b.types() for v in variables for b in v.bounds or ())
    _declare_methods(cx, impl)
    if trait.undeclared and trait.module == impl.module:
        _infer_trait(cx, impl)
    cx.world.current.impls.append(impl)
    if unique:
        cx.world.traits.add_impl(impl)
    return impl


def _identify(cx: Context, impl: ImplInfo, target: TCon) -> None:
    """Give a new impl its title, and record how the runtime represents its target."""
    titles = {other.title for other in cx.world.current.impls}
    short = f"{format_impl_trait(impl)} for {impl.target_name if impl.is_partial else target.name}"
    qualified = (
        f"{'.'.join((*impl.definition.trait[:-1], format_impl_trait(impl)))} for {impl.target_name}"
    )
    impl.title, number = qualified if short in titles else short, 1
    while impl.title in titles:
        number += 1
        impl.title = f"{qualified}_{number}"
    if (info := cx.world.sum(target)) is not None and info.python is not None:
        impl.python_class = info.python.text.strip()
    impl.class_name = cx.world.class_name(impl.head)


def _is_registered(cx: Context, impl: ImplInfo) -> bool:
    """Return whether the runtime can call `impl` for every value of its target's classes."""
    # A Python class keeps its own behaviour, and all programs share the library's classes.
    if impl.trait.key not in RUNTIME_TRAITS or impl.python_class or _replaces_library(impl):
        return False
    # The values with other type arguments keep their derived format.
    if impl.is_partial and impl.trait.key in ("Display", "Debug"):
        return False
    return len(cx.world.traits.impls(impl.trait.key, impl.head)) == 1


def _replaces_library(impl: ImplInfo) -> bool:
    """Return whether `impl` replaces the behaviour of a library type that allows it."""
    library = LIBRARY_TYPES.get(built_in_name(impl.target))
    return library is not None and impl.trait.key in library.replaceable


def check_coherence(cx: Context) -> None:
    """Report the impls that overlap, although each was unique in its own module (E0026)."""
    for key, head in cx.world.traits.contested:
        for impl, other in permutations(cx.world.traits.impls(key, head), 2):
            if other.module < impl.module and _overlap(impl, other):
                imports = (item for item in cx.scope.tree.items if isinstance(item, tree.Import))
                cx.error(
                    "E0026",
                    f"duplicate impl: {impl.title} is in {other.module} and in {impl.module}",
                    next(imports, cx.scope.tree).span,
                    label="this module imports both, directly or indirectly",
                    labels=[Label(i.header, "implemented here", i.source) for i in (other, impl)],
                    helps=["move one of them to a module that both import, and remove the other"],
                )


def _overlap(impl: ImplInfo, other: ImplInfo) -> bool:
    return fits(other.target, impl.target) and all(map(fits, other.args, impl.args, strict=False))


def header_span(cx: Context, item: tree.ImplDef) -> Span:
    """Return the span of the `impl Trait for Type` header."""
    start, end = item.span
    for_match = re.compile(r"\bfor\s+[\w.]+").search(cx.source.text, start, end)
    return Span(start, for_match.end() if for_match is not None else end)


def _target(cx: Context, item: tree.ImplDef, header: Span, params: dict[str, Type]) -> TCon | None:
    """Resolve the target type of an impl, and add its type parameters to `params`."""
    name = item.target[-1]
    span = Span(header.end - len(name), header.end)
    info = find_type(cx, item.target)
    if _names_any_tuple(cx, item, info):
        params["0"] = shape = TVar(1)
        return tuple_of(shape)
    if info is None and item.target == ("Unit",):
        return tuple_of(UNIT)
    if isinstance(info, AliasInfo):
        target = alias_target(cx, info)
        if target == ERROR:
            # The error in the alias is already reported.
            return None
        target = tuple_of(target) if isinstance(target, TTuple) else target
        if isinstance(target, TCon):
            names = (*info.definition.type_params, *map(str, range(len(info.inferred))))
            params.update((key, TVar(1, "" if key.isdigit() else key)) for key in names)
            variables = (*info.variables, *info.inferred)
            target = substitute(target, dict(zip(variables, params.values(), strict=False)))
            assert isinstance(target, TCon)
            return target
        cx.error(
            "E0045",
            f"cannot implement an interface for `{name}`, which is {show(target)}",
            span,
            label="not a valid impl target",
            helps=["wrap the value in a struct, and implement the interface for that"],
        )
        return None
    elif info is not None:
        definition = info.definition
        names = parameter_names(definition) if definition else LIBRARY_TYPES[info.name].parameters
        params.update((parameter, TVar(1, parameter)) for parameter in names)
        return info.term(tuple(params.values()), qualified=info.module != cx.scope.name)
    elif name in LIBRARY_TYPES and len(item.target) == 1:
        params.update((key, TVar(1, key)) for key in LIBRARY_TYPES[name].parameters)
        return TCon(name, tuple(params.values()))
    if report_hidden(cx, item.target, span):
        return None
    # A name that is not an identifier comes from a syntax error, which is already reported.
    if name.isidentifier() and name not in cx.scope.unresolved:
        closest = suggest(name, [*cx.world.current.types, *LIBRARY_TYPES])
        help_ = suggestion_for(closest) if closest else f"define or import `{name}` first"
        if len(name) == 1:
            help_ = "an impl cannot apply to all types; write a generic function instead"
        message = f"undefined type: {'.'.join(item.target)}"
        cx.error("E0045", message, span, label="not a valid impl target", helps=[help_])
    return None


def _names_any_tuple(cx: Context, item: tree.ImplDef, info: TypeInfo | None) -> bool:
    """Return whether the target of an impl is `Tuple`, or an alias for it."""
    if isinstance(info, AliasInfo):
        target = alias_target(cx, info)
        return isinstance(target, TVar) and bool(target.bounds)
    return info is None and item.target == ("Tuple",)


def _create_implicit_trait(cx: Context, item: tree.ImplDef) -> TraitInfo:
    """Create an implicit trait for an impl that has no interface. Its impls define its methods."""
    name = item.trait[-1]
    trait = TraitInfo(
        f"{cx.scope.name}.{name}",
        name,
        cx.scope.name,
        TVar(GENERIC),
        tuple(TVar(GENERIC) for _ in item.trait_args),
        source=cx.source,
        undeclared=True,
    )
    cx.world.current.traits[name] = trait
    cx.world.traits.add_trait(trait)
    return trait


def _warn_undeclared(cx: Context, item: tree.ImplDef, trait: TraitInfo) -> None:
    """Report an impl that has no interface (W0014). The language allows it."""
    name = trait.name
    if report_hidden(cx, item.trait, header_span(cx, item)) or may_be_unresolved(cx, name):
        return
    declared = [other for other in cx.world.traits.by_key.values() if not other.undeclared]
    methods = {method.name for method in item.methods}
    closest = suggest(name, [other.name for other in declared]) or next(
        (other.name for other in declared if methods and methods == other.methods.keys()), None
    )
    start = max(cx.source.text.find(name, *item.span), item.span.start)
    helps = exported_elsewhere(cx, name) or ([suggestion_for(closest)] if closest else [])
    cx.error(
        "W0014",
        f"interface `{name}` is not declared",
        Span(start, start + len(name)),
        label="this impl is not checked, and implements no existing interface",
        helps=helps or [f"declare it with `interface {name} do … end`"],
        warning=True,
    )


def _check_placement(cx: Context, impl: ImplInfo) -> None:
    """Report an impl of a built-in trait that is outside the module of its type (E0095).

    Such an impl belongs in the module that defines its type, or a type in the trait's argument.
    All code that can name these types imports that module, so all code agrees on
    the impl, and so does the runtime. This is Rust's orphan rule.
    """
    if impl.trait.key not in BUILT_IN_TRAITS or _replaces_library(impl):
        return
    types = (impl.target, *all_subterms(impl.args))
    homes = sorted({part.module for part in types if isinstance(part, TCon) and part.module})
    # The inputs of the REPL count as one module.
    if any(home == impl.module or cx.world.modules[home].is_repl_input for home in homes):
        return
    advice = "wrap the value in a struct of this module, and implement the interface for that"
    label = "no module defines this type, because it is built in"
    if homes:
        places = " or ".join(f"`{home}`" for home in homes)
        label, advice = f"this belongs in {places}", f"move the impl there, or {advice}"
    if not any(part is ERROR for part in types):
        message = f"`impl {impl.title}` is not in the module of its type"
        cx.error("E0095", message, impl.header, label=label, helps=[advice])


def _is_unique(cx: Context, impl: ImplInfo) -> bool:
    """Return whether `impl` is the type's only implementation of the trait, or else report
    E0026.
    """
    trait, target = impl.trait, impl.target
    assert isinstance(target, TCon)

    def report(label: str, labels: list[Label], helps: list[str]) -> bool:
        implemented = f"{format_impl_trait(impl)} is already implemented for {impl.target_name}"
        message = f"duplicate impl: {implemented}"
        cx.error("E0026", message, impl.header, label=label, labels=labels, helps=helps)
        return False

    for other in cx.world.traits.impls(trait.key, impl.head):
        if _overlap(impl, other):
            labels = [Label(other.header, "first implementation", other.source)]
            return report("implemented again here", labels, ["remove one of them"])
    if trait.key != trait.name or (trait.module is not None and trait.undeclared):
        return True
    derives = cx.world.derives(target)
    info = cx.world.type_of(target)
    is_foreign = isinstance(info, SumInfo) and info.python is not None
    if derives is not None and trait.key in derives and not is_foreign:
        assert isinstance(info, StructInfo | SumInfo) and info.definition is not None
        how = (
            "default"
            if trait.key in default_traits(info.definition)
            else "the type's `deriving` clause"
        )
        labels = [Label(info.definition.name_span, "the type is defined here", info.source)]
        return report(f"already derived by {how}", labels, _deriving_help(cx, info, trait.key))
    if is_foreign and trait.key in (derives or ()):
        return report("already implemented by the Python class", [], ["remove this impl"])
    return True


def _deriving_help(cx: Context, info: StructInfo | SumInfo, trait: str) -> list[str]:
    """Suggest the `deriving` clause that allows `trait` and the module's other impls."""
    implemented = {trait} | {
        impl_trait.key
        for item in cx.scope.tree.items
        if isinstance(item, tree.ImplDef) and find_struct_or_sum(cx, *item.target) is info
        if (impl_trait := find_trait(cx, item.trait)) is not None and impl_trait.key in info.derives
    }
    remaining = info.derives - implemented
    loses_order = "Eq" in implemented and "Ord" in remaining
    clause = ", ".join(sorted(remaining - {"Ord"} if loses_order else remaining))
    removed = ", ".join(sorted(implemented))
    helps = [f"declare the type with `deriving({clause})`, without {removed}"]
    if loses_order:
        helps.append("`Ord` can be derived only with `Eq`; to order the values, write `impl Ord`")
    return helps


def format_impl_trait(impl: ImplInfo) -> str:
    """Return the impl's trait name and type arguments in source syntax."""
    if not impl.definition.trait_args:
        return impl.trait.name
    trait_args = impl.definition.trait_args
    text = impl.source.text[trait_args[0].span.start : trait_args[-1].span.end]
    return f"{impl.trait.name}<{' '.join(text.split())}>"


def _declare_methods(cx: Context, impl: ImplInfo) -> None:
    for clauses in clause_groups(cx, impl.definition.methods):
        first = clauses[0]
        arity = len(first.clause.params)
        functions = impl.methods.setdefault(first.name, Functions(first.name))
        if arity in functions.overloads:
            report_scattered(cx, first, functions.overloads[arity], "method")
            continue
        # This name cannot collide with that of a user's function.
        name = f"{impl.title}.{first.name}"
        ref = FunctionRef(cx.scope.name, name, arity)
        overload = Overload(ref, TVar(1), clauses, cx.source, False)
        functions.overloads[arity] = overload
        cx.world.current.methods[(name, arity)] = overload
        if not _takes_self(impl, clauses):
            impl.statics.add(first.name)


def _infer_trait(cx: Context, impl: ImplInfo) -> None:
    """Add the methods of `impl` to its implicit trait. Each impl chooses its own method types."""
    trait = impl.trait
    for name, functions in impl.methods.items():
        if name in trait.methods:
            continue
        arity = next(iter(functions.overloads))
        has_self = name not in impl.statics
        places = [f"{name}:{at}" for at in range(1 if has_self else 0, arity)]
        types: list[Type] = [trait.self_type] if has_self else []
        types += [trait.implied.setdefault(place, TVar(GENERIC)) for place in places]
        result = trait.implied.setdefault(f"{name}:result", TVar(GENERIC))
        method = TraitMethod(name, TFun(tuple(types), result), has_self, False)
        cx.world.traits.add_method(trait, method)


def _takes_self(impl: ImplInfo, clauses: tuple[tree.FunctionDef, ...]) -> bool:
    """Return whether the first parameter is the receiver.

    A clause may use a pattern there, if the interface or another clause names the parameter `self`.
    """
    method = impl.trait.methods.get(clauses[0].name)
    if method is not None and not impl.trait.undeclared:
        return method.has_self and bool(clauses[0].clause.params)
    return any(takes_self(definition.clause.params) for definition in clauses)


# ---------------------------------------------------------------- conformance to the trait


def _check_methods(cx: Context, impl: ImplInfo) -> None:
    """Report missing methods (E0007)."""
    trait = impl.trait
    for method in trait.methods.values():
        if not method.required or method.name in impl.methods:
            continue
        params = ["self"] if method.has_self else []
        params += [f"arg{at}" for at in range(1, len(method.type.params) - len(params) + 1)]
        labels = []
        if method.span is not None and trait.source is not None:
            labels = [Label(method.span, "required by the interface here", trait.source)]
        closest = suggest(method.name, [n for n in impl.methods if n not in trait.methods])
        stub = f"add `fn {method.name}({', '.join(params)}) do … end`"
        cx.error(
            "E0007",
            f"impl {format_impl_trait(impl)} for {impl.target_name} "
            f"is missing method `{method.name}`",
            impl.header,
            label=f"`{method.name}` is not implemented",
            labels=labels,
            helps=[f"did you mean `{method.name}` instead of `{closest}`?" if closest else stub],
        )


def _check_associated(cx: Context, impl: ImplInfo) -> None:
    """Report missing (E0040) and undeclared (E0041) associated types."""
    trait = impl.trait
    if trait.undeclared:
        return
    impl_text = f"impl {format_impl_trait(impl)} for {impl.target_name}"
    for name in trait.associated:
        if name not in impl.associated and name not in trait.optional:
            cx.error(
                "E0040",
                f"{impl_text} is missing associated type `{name}`",
                impl.header,
                label=f"`{name}` is not defined",
                helps=[f"add `type {name} = …`"],
            )
    for name in impl.associated:
        if name not in trait.associated:
            listing = ", ".join(f"`{other}`" for other in trait.associated)
            otherwise = f"the trait has {listing}" if listing else "remove it"
            cx.error(
                "E0041",
                f"associated type `{name}` is not declared by the trait `{trait.name}`",
                _associated_span(cx, impl, name),
                label="the trait has no such type",
                helps=did_you_mean(name, trait.associated) or [otherwise],
            )


def _associated_span(cx: Context, impl: ImplInfo, name: str) -> Span:
    start, end = impl.definition.span
    name_match = re.compile(rf"\btype\s+({re.escape(name)})\b").search(cx.source.text, start, end)
    return Span(*name_match.span(1)) if name_match is not None else impl.header
