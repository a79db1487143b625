"""Resolution of methods used as functions: `area`, `Shape.area`, `T.make` or `Point.make`.

The type of the first argument selects the impl. For a static function, the result type selects it.
If nothing determines that type, and only one type implements the function, that type is meant.
"""

from collections.abc import Sequence

from meshc.syntax import tree
from meshc.types.constraints.coercions import coerce_operands, expect_coercible
from meshc.types.constraints.impl_lookup import instance, static_call_help, static_impls
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.constraints.stdlib_signatures import trait_method
from meshc.types.constraints.traits import (
    has_bound,
    has_implementation,
    import_help,
    trait_bounds,
)
from meshc.types.dictionaries.passing import use_generic, use_library
from meshc.types.environment.declarations import GlobalInfo
from meshc.types.environment.refs import DynamicMethodRef, LibraryRef
from meshc.types.environment.traits import TraitInfo, head_of
from meshc.types.resolution.trait_methods import (
    among_bounds,
    bounded_method,
    call_by_name,
    choose,
    impls_with_method,
    is_ambiguous,
    method_by_class,
    name_span,
)
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ERROR,
    TFun,
    TVar,
    Type,
    fits_anything,
    free_variables,
    monotype,
    prune,
    substitute,
)
from meshc.types.terms.unify import deeper


def free_method(
    cx: Context,
    node: tree.Name | tree.Field,
    traits: Sequence[TraitInfo],
    arity: int | None,
    of: Type | None = None,
    *,
    is_called: bool = False,
) -> Type:
    """Return the type of a method from one of `traits`, used as a function with `arity`
    parameters.

    `of` is the implementing type, if the source specifies it. `is_called` is true for a callee,
    which can choose among several traits at run time.
    """
    if arity is None:
        arity = len(traits[0].methods[node.name].type.params)
    use = _Use(cx, node, traits, arity)
    use.is_called = is_called
    if of is not None:
        cx.unify(use.subject, of, use.span)
    elif use.static and not any(_mentions_self(trait, node.name) for trait in traits):
        use.take_only_impl()
    use.wait()
    return use.type


def _mentions_self(trait: TraitInfo, name: str) -> bool:
    return trait.self_type in free_variables([trait.methods[name].type])


def method_of_parameter(
    cx: Context, node: tree.Field, variable: TVar, arity: int | None
) -> Type | None:
    """Return the type of `T.method`, or None if no bound of `T` has the method."""
    for bound in trait_bounds(variable):
        trait = cx.world.traits.by_key.get(bound.trait)
        if trait is not None and node.name in trait.methods:
            return free_method(cx, node, [trait], arity, variable)
    return None


def static_method(cx: Context, node: tree.Field, type_: Type, arity: int | None) -> Type | None:
    """Return the type of `Type.name` from one of the type's impls, or None if no impl defines
    it.
    """
    impls = impls_with_method(cx, type_, node.name)
    candidates = [(i, o) for i in impls if (o := i.method(node.name, arity)) is not None]
    if not candidates:
        return None
    if len({impl.trait.key for impl, _ in candidates}) > 1:
        is_ambiguous(cx, node, type_, [impl for impl, _ in candidates])
        return ERROR
    if len(candidates) == 1:
        overload = candidates[0][1]
        cx.refs[node] = overload.ref
        return use_generic(cx, node, overload, type_)
    arity = candidates[0][1].ref.arity if arity is None else arity
    use = TFun(tuple(cx.fresh() for _ in range(arity)), cx.fresh())
    choose(cx, node, candidates, use)
    return use


class _Use:
    """A use of a method as a function.

    Attributes:
        type: The method's type at this use.
        subject: The part of `type` that selects the impl.
        library: The built-in trait and library function with this name, if they are a candidate.
    """

    def __init__(
        self, cx: Context, node: tree.Name | tree.Field, traits: Sequence[TraitInfo], arity: int
    ) -> None:
        self.cx = cx
        self.node = node
        self.span = name_span(node)
        self.traits = traits
        self.is_called = False
        self.static = not any(trait.methods[node.name].has_self for trait in traits)
        self.type = TFun(tuple(cx.fresh() for _ in range(arity)), cx.fresh())
        self.subject = self.type.result if self.static or not arity else self.type.params[0]
        declared = traits[0].methods[node.name].type
        if self.static and len(traits) == 1 and len(declared.params) == arity:
            self._take_declared(traits[0], declared)
        library = trait_method(node.name)
        keys = {trait.key for trait in traits}
        self.library = library if library is not None and library[0] in keys else None

    def _take_declared(self, trait: TraitInfo, declared: TFun) -> None:
        """Use the interface's declared type for a static function, with `Self` as the subject."""
        variables = free_variables([declared])
        mapping: dict[TVar, Type] = {variable: self.cx.fresh() for variable in variables}
        self.subject = mapping.setdefault(trait.self_type, self.cx.fresh())
        type_ = substitute(declared, mapping)
        assert isinstance(type_, TFun)
        self.type = type_

    def take_only_impl(self) -> bool:
        """Make the subject the only type that has the static function, and return whether it is."""
        cx, name = self.cx, self.node.name
        impls = static_impls(cx, self.traits, name)
        if len(impls) != 1:
            return False
        self.traits = [impls[0].trait]
        if self.subject is self.type.result and not _mentions_self(impls[0].trait, name):
            self.subject = cx.fresh()
        instance(cx, impls[0], self.subject, self.span)
        return True

    def _is_left_to_callers(self, variable: TVar) -> bool:
        """Return whether the subject is a type parameter, or part of an inferred signature."""
        members = (each for each in self.cx.group if not isinstance(each, GlobalInfo))
        return bool(variable.name) or any(variable in deeper(monotype(m.type), -1) for m in members)

    def wait(self) -> None:
        """Defer resolution until the subject is known, and block generalization until then."""
        cx, type_ = self.cx, self.type
        parts = (*type_.params, type_.result)
        waiting = Deferred(self.subject, parts, self._resolve_known, self._resolve_unknown)
        waiting.defaults_last = self.static
        waiting.is_general = self._is_general
        cx.wait(waiting, self.span, free_variables([type_.result]))

    def _resolve_known(self, subject_type: Type) -> None:
        """Resolve the method to an impl or library function, now that the subject is known."""
        cx, node = self.cx, self.node
        keys = {trait.key for trait in self.traits}
        impls = [i for i in impls_with_method(cx, subject_type, node.name) if i.trait.key in keys]
        arity = len(self.type.params)
        candidates = [(i, o) for i in impls if (o := i.method(node.name, arity)) is not None]
        if fits_anything(subject_type):
            self._fit(ERROR)
        elif len({impl.trait.key for impl in impls}) > 1:
            is_ambiguous(cx, node, subject_type, impls)
            self._fit(ERROR)
        elif len(candidates) > 1:
            choose(cx, node, candidates, self.type)
        elif candidates:
            overload = candidates[0][1]
            cx.refs[node] = overload.ref
            self._fit(use_generic(cx, node, overload, subject_type))
        elif self.library is not None and has_implementation(cx, subject_type, self.library[0]):
            self._of_library()
        else:
            self._report_no_impl(subject_type)

    def _resolve_unknown(self) -> None:
        """Resolve the method by name, because the subject stays unknown."""
        variable = prune(self.subject)
        assert isinstance(variable, TVar)
        self._keep_bound(variable)
        if self.static and not self._is_left_to_callers(variable) and self.take_only_impl():
            return
        several = self._several()
        if several is not None:
            self.cx.refs[self.node] = several
            call_by_name(self.cx, self.node, several, self.type, self.span)
        elif len(self.traits) > 1:
            self._report_unknown()
        elif self.library is not None:
            self._of_library()
        else:
            ref, type_ = bounded_method(
                self.cx, self.node, variable, self.traits[0], self.node.name
            )
            self.cx.refs[self.node] = ref
            self._fit(type_)

    def _keep_bound(self, variable: TVar) -> None:
        """Narrow the candidate traits to those among the subject's bounds, if there are any."""
        bound = among_bounds(variable, self.traits)
        if bound:
            self.traits = bound
            self.static = not any(trait.methods[self.node.name].has_self for trait in bound)
            if self.library is not None and all(t.key != self.library[0] for t in bound):
                self.library = None

    def _several(self) -> DynamicMethodRef | None:
        """Return a dynamic dispatch reference if several traits have the method, or else None."""
        if self.static or len(self.traits) < 2 or not self.is_called:
            return None
        return method_by_class(self.cx, self.node.name, len(self.type.params), self.traits)

    def _of_library(self) -> None:
        assert self.library is not None
        self.cx.refs[self.node] = LibraryRef(self.library[1].function)
        self._fit(use_library(self.cx, self.node, self.library[1], self.span))

    def _is_general(self, variable: TVar) -> bool:
        """Return whether the enclosing function can be generalized over the unknown subject."""
        trait = self.traits[0]
        if self._several() is not None:
            return True
        if len(self.traits) > 1 or self.library is not None:
            return False
        return not self.static or has_bound(variable, trait.key)

    def _fit(self, method_type: Type) -> None:
        """Unify this use with the resolved method type, and report mismatched arguments."""
        cx, span, use = self.cx, self.span, self.type
        pruned_type = prune(method_type)
        result = method_type
        if isinstance(pruned_type, TFun) and len(pruned_type.params) == len(use.params):
            for at, failure in coerce_operands(cx, self.node, pruned_type, use, span):
                label = f"argument {at + 1} has type {{found}}, expected {{expected}}"
                cx.mismatch(failure, pruned_type.params[at], use.params[at], span, label)
            result = pruned_type.result
        elif isinstance(pruned_type, TFun):
            needed = len(pruned_type.params)
            cx.wrong_arity(needed, len(use.params), span, "wrong number of arguments")
            result = ERROR
        else:
            for argument_type in use.params:
                cx.unify(argument_type, ERROR, span)
        expect_coercible(cx, use.result, result, span, "this returns {found}")

    def _report_no_impl(self, subject_type: Type) -> None:
        names = sorted(trait.name for trait in self.traits)
        self.cx.error(
            "E0006",
            f"{show(subject_type)} does not implement {' or '.join(names)}",
            self.span,
            label=f"`{self.node.name}` is a method of {' and '.join(names)}",
            helps=import_help(self.cx, subject_type, self.node.name)
            or (static_call_help(self.cx, self.traits, self.node.name) if names[1:] else [])
            or [f"add `impl {names[0]} for {(head_of(subject_type) or ('', ''))[1]}`"],
        )
        self._fit(ERROR)

    def _report_unknown(self) -> None:
        names = sorted(trait.name for trait in self.traits)
        if self.static:
            label = "the result type cannot be inferred"
            advice = f"result; a type parameter of the function needs `where T: {names[0]}`"
        else:
            label = f"{' and '.join(names)} have this method"
            advice = "argument"
        self.cx.error(
            "E0030",
            f"no method `{self.node.name}` on a value of unknown type",
            self.span,
            label=label,
            helps=[
                *static_call_help(self.cx, self.traits, self.node.name),
                f"annotate the {advice}",
            ],
        )
        self._fit(ERROR)
