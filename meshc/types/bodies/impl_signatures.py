"""Comparison of impl methods with the signatures in their interfaces.

Generic code calls a method through the interface's signature, so the method must accept everything
that the signature allows. Annotations are compared before the body is inferred (E0008). The
method's own type variables are checked afterwards: the body must not narrow them (E0008), or add
bounds to them (E0070). It may do both to the impl's type parameters, because every use of the impl
is checked against those.
"""

from collections.abc import Mapping
from itertools import chain, repeat

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.coercions import coerce
from meshc.types.constraints.errors import count
from meshc.types.constraints.impl_lookup import fits, instantiate_method
from meshc.types.constraints.late_checks import requirements
from meshc.types.constraints.signatures import SignatureBound
from meshc.types.constraints.solver import Context
from meshc.types.declarations.impls import format_impl_trait
from meshc.types.environment.functions import Overload
from meshc.types.environment.traits import ImplInfo, TraitMethod
from meshc.types.terms.print import show
from meshc.types.terms.schemes import instantiate
from meshc.types.terms.term import (
    ERROR,
    GENERIC,
    UNINHABITED,
    TVar,
    Type,
    free_variables,
    prune,
    substitute,
)
from meshc.types.terms.unify import reason, unify


class ExpectedSignature:
    """The signature of an interface's method, instantiated for one impl.

    Attributes:
        type: The signature. A type that the interface leaves to the impl is a fresh variable.
        variables: The method's own type variables by name. The caller chooses their types.
    """

    def __init__(self, cx: Context, impl: ImplInfo, method: TraitMethod) -> None:
        trait = impl.trait
        mapping: dict[TVar, Type] = {trait.self_type: impl.target}
        mapping.update(zip(trait.params, impl.args, strict=True))
        for key, variable in trait.associated.items():
            default = impl.target if key in trait.optional else TVar(1)
            mapping[variable] = impl.associated.get(key, default)
        mapping.update((variable, TVar(1)) for variable in trait.implied.values())
        self.impl = impl
        self.method = method
        self.type = instantiate_method(cx, method, mapping, impl.header)
        letters = zip(method.variable_names, method.variables, strict=False)
        self.variables = {letter: mapping[variable] for letter, variable in letters}
        self._own = [mapping[variable] for variable in method.variables]
        self._declared = [{*requirements(v)} if isinstance(v, TVar) else set() for v in self._own]
        implied = [mapping[variable] for variable in trait.implied.values()]
        self._chosen_by_impl = [impl.target, *impl.args, *impl.associated.values(), *implied]

    def check_parameters(self, cx: Context, overload: Overload) -> bool:
        """Check the number of parameters and `self`. Return whether `overload` is the method.

        An impl may also define the name for other numbers of parameters.
        """
        first, arity = overload.clauses[0], len(self.type.params)
        params = first.clause.params
        has_self = bool(params) and getattr(params[0].pattern, "name", None) == "self"
        if len(params) != arity and arity in self.impl.methods[first.name].overloads:
            return False
        if has_self and not self.method.has_self:
            problem, advice = "the method is static", "remove the parameter `self`"
        elif len(params) != arity:
            problem = f"expected {count(arity, 'parameter')}, found {len(params)}"
            advice = f"give the method the type {show(self.type)}"
            if self.method.has_self and not has_self:
                advice = "add `self` as the first parameter"
        else:
            return True
        self._report(cx, first.name_span, problem, "the interface declares it here", advice)
        return False

    def check_annotation(
        self,
        cx: Context,
        at: int | None,
        annotation: tree.TypeExpr,
        annotated: Type,
        names: Mapping[str, Type],
    ) -> None:
        """Unify the annotation of parameter `at`, or of the result, with the interface's type.

        `names` are the type parameters in scope. Those that the annotation contains are rigid.
        """
        expected = self.type.result if at is None else self.type.params[at]
        rigid = free_variables(type_ for name, type_ in names.items() if "Self" not in name)
        used = [variable for variable in free_variables([annotated]) if variable in rigid]
        if at is None and annotated is UNINHABITED:
            return
        expected_text = show(expected)
        # Generic code never calls `iter` directly, and `ItemBound` checks its result.
        if self.impl.trait.key == "Iterable" and at is None:
            is_valid = fits(expected, annotated)
        else:
            # A method may return a subtype and accept a supertype, because neither needs code.
            target, source = (expected, annotated) if at is None else (annotated, expected)
            is_valid = coerce(cx, target, source, annotation.span) is None
        after = [prune(variable) for variable in rigid]
        if is_valid and all(
            part is ERROR or (isinstance(part, TVar) and after.count(part) == 1)
            for part in map(prune, used)
        ):
            return
        text = cx.source.text[annotation.span.start : annotation.span.end]
        place = "return type" if at is None else "parameter's type"
        self._report(
            cx,
            annotation.span,
            f"expected {expected_text}, found {text if used else show(annotated)}",
            f"the interface declares {expected_text}",
            f"change the {place} to {expected_text}",
        )

    def check_variables(self, cx: Context, overload: Overload, declared: list[Type]) -> None:
        """Check that the inferred method is generic in its own type variables.

        The method and the interface's default for it must be generalized. `declared` are the type
        parameters of the impl's method.
        """
        span = overload.clauses[0].name_span
        taken = set(free_variables(self._chosen_by_impl))
        names = chain(self.variables, repeat("an associated type"))
        promised = self._bounds_of_default()
        for type_, name, allowed, default in zip(
            self._own, names, self._declared, promised, strict=False
        ):
            variable = prune(type_)
            # `check_type_parameters` reports a type parameter that the method declares.
            is_declared = any(prune(part) is variable for part in declared)
            if variable is ERROR or (is_declared and not isinstance(variable, TVar)):
                continue
            if not isinstance(variable, TVar) or variable in taken or variable.level != GENERIC:
                fixed = "another type" if isinstance(variable, TVar) else show(variable)
                self._report(
                    cx,
                    reason(type_) or span,
                    f"this requires `{name}` to be {fixed}",
                    f"the caller chooses `{name}`",
                    f"make the method work for every `{name}`",
                )
                continue
            taken.add(variable)
            allowed.update(requirements(default) if isinstance(default, TVar) else ())
            allowed.update(["FromJson"] if "Json" in allowed else ())
            for key, bound in requirements(variable).items():
                # Each call checks these two bounds against the impl (`SignatureBound`).
                if key not in allowed and key != "ToJson" and not isinstance(bound, SignatureBound):
                    cx.error(
                        "E0070",
                        f"method `{self.method.name}` requires more of `{name}` than "
                        f"`{self.impl.trait.name}` promises",
                        bound.span or span,
                        label=bound.reason(),
                        labels=[*bound.labels(), *self._labels(f"the caller chooses `{name}`")],
                        helps=[f"add `where {name}: …` to the method in the interface"],
                    )
                    break

    def _bounds_of_default(self) -> list[Type]:
        """Return the method's type variables with the bounds that its default body gives them."""
        parts = free_variables([self.method.type, *self.method.variables])
        mapping: dict[TVar, Type] = {part: TVar(1) for part in parts}
        default = self.impl.trait.defaults.get(self.method.name)
        if default is not None:
            unify(substitute(self.method.type, mapping), instantiate(default.type, 1), [])
        return [prune(mapping[variable]) for variable in self.method.variables]

    def _labels(self, text: str) -> list[Label]:
        span, source = self.method.span, self.impl.trait.source
        return [Label(span, text, source)] if span is not None and source is not None else []

    def _report(self, cx: Context, span: Span, problem: str, declared: str, advice: str) -> None:
        cx.error(
            "E0008",
            f"method `{self.method.name}` has wrong signature in impl "
            f"{format_impl_trait(self.impl)} for "
            f"{self.impl.target_name}: {problem}",
            span,
            label=problem,
            labels=self._labels(declared),
            helps=[advice],
        )
