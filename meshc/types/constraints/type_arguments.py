"""Widening of type arguments that receive the pids of different services.

Unification binds a type argument to the first pid that it meets, so `pair(a, b)` would reject `b`.
The type arguments of a call or struct literal belong to that expression alone. They can therefore
be rebound to a type that covers each further pid, until a value that consumes them is passed. Such
a value, for example a callback, may rely on the service.
"""

from collections.abc import Iterable

from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context
from meshc.types.terms.service_pids import has_service_pid, same_shape, widen
from meshc.types.terms.term import TCon, TFun, TVar, Type, children, is_address, prune, rebuilt


class TypeArguments:
    """The type arguments of one call or struct literal, whose result has the type `result`.

    `hint` is the expected result type. Where it has an unchecked pid, so does the type argument.
    """

    def __init__(
        self, cx: Context, variables: Iterable[Type], result: Type, hint: Type | None
    ) -> None:
        self._cx = cx
        self._variables = {v for v in variables if isinstance(v, TVar)} if cx.has_services else ()
        self._result = result
        self._hint = hint
        self._consumed: set[TVar] = set()

    def accept(self, parameter: Type, actual: Type, span: Span) -> Type:
        """Widen the type arguments in `parameter` for a value of type `actual`.

        Return the type of the value for the caller to unify with `parameter`.
        """
        if not self._variables:
            return actual
        self.note_consumers(parameter)
        actual = self._widen(parameter, actual, span)
        if self._hint is not None:
            self._widen(self._result, self._hint, None)
        return actual

    def note_consumers(self, parameter: Type, *, consumes: bool = False) -> None:
        """Stop mixing services in the type arguments that a value of this type can consume."""
        if not self._variables:
            return
        if isinstance(parameter, TVar):
            if consumes:
                self._consumed.add(parameter)
            return
        # A pid or a channel consumes values, and a project's type may contain functions or pids.
        if isinstance(parameter, TCon):
            consumes = consumes or is_address(parameter) or parameter.module is not None
            consumes = consumes or parameter.built_in == "Channel"
        inputs = len(parameter.params) if isinstance(parameter, TFun) else 0
        for at, part in enumerate(children(parameter)):
            self.note_consumers(part, consumes=consumes or at < inputs)

    def _widen(self, declared: Type, actual: Type, span: Span | None) -> Type:
        """Widen for the value at `span`, or for the expected result type if `span` is None."""
        if not isinstance(declared, TVar):
            pruned = prune(actual)
            if not same_shape(declared, pruned):
                return actual
            pairs = zip(children(declared), children(pruned), strict=True)
            widened = rebuilt(pruned, tuple(self._widen(*pair, span) for pair in pairs))
            return actual if widened is pruned else widened
        if declared not in self._variables:
            return actual
        if isinstance(prune(declared), TVar):
            # Bind it now, because it may occur again in the same parameter.
            if span is not None and has_service_pid(actual):
                self._cx.unify(declared, actual, span)
            return actual
        # A solved constraint may have copied the service into another type, such as a field's.
        is_copied = any(bound.types() for bound in declared.bounds or ())
        mixes = declared not in self._consumed and not is_copied
        assert declared.ref is not None
        if span is None:
            declared.ref = widen(declared.ref, actual, mixes=False)
            return actual
        declared.ref = self._cx.widen(declared.ref, actual, span, mixes=mixes)
        return self._cx.widen(actual, declared, span) if mixes else actual
