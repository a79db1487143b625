"""Rules for which types can be converted between Mesh and Python."""

from collections.abc import Iterable

from meshc.records import dataclass
from meshc.types.terms.term import (
    ANYTHING,
    UNIT,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    built_in_name,
    children,
    prune,
    without_instance,
)

CONVERTIBLE = frozenset(
    {
        *("Int", "Float", "String", "Bool", "Bytes", "Atom", "Json", "DateTime", "Decimal"),
        *("Option", "Result", "Ordering", "List", "Map", "Set", "Iter", "Pid", "Python"),
        "Frame",
    }
)
"""The standard library types that can be converted."""

WORKFLOW_TYPES = frozenset(
    {"Run", "Signal", "RunStatus", "ScheduleInfo", "RunState", "WorkflowError"}
)
"""The further types that can be converted when Python calls Mesh."""

NO_TYPE = "the parameter needs a type annotation"
NO_ORIGIN = "this type parameter must also occur in a value that is passed to Python"
FUNCTION_RESULT = "declare a `@python` type for the callable, and a function that calls it"
ASYNC_FUNCTION = "async code cannot call a Mesh function; pass a Pid instead"
AMBIGUOUS_NONE = "Python's None would be ambiguous for this type"
NO_EQUIVALENT = "this type has no Python equivalent"
ITERATOR_PARAMETER = "pass a list instead: `List.collect(iterator)`"
ERROR_TYPE = "the error type must be String, Python, or a type declared for an exception class"
ASYNC_ITERATOR = "collect the items in a Python function"


@dataclass(frozen=True, slots=True)
class Unmarshallable:
    """A type that cannot be converted, and the reason."""

    type: Type
    reason: str


@dataclass(slots=True)
class Marshalling:
    """Convertibility checker for one declaration.

    Attributes:
        declared: The declared type parameters.
        is_async: Whether the Python code is async.
        passed_to_python: The type parameters whose values are passed to Python.
        is_inbound: Whether Python calls Mesh. It can then pass functions, names, groups, streams
            and `WORKFLOW_TYPES`.
    """

    declared: set[TVar]
    is_async: bool
    passed_to_python: set[TVar]
    is_inbound: bool = False

    def find_unmarshallable(self, type_: Type, *, to_python: bool) -> Unmarshallable | None:
        """Return the part of `type_` that cannot be converted in this direction, or None."""
        type_ = prune(type_)
        if isinstance(type_, TCon) and type_.built_in in ANYTHING:
            return None
        if isinstance(type_, TVar):
            if type_ not in self.declared:
                return Unmarshallable(type_, NO_TYPE)
            return (
                None
                if to_python or type_ in self.passed_to_python
                else Unmarshallable(type_, NO_ORIGIN)
            )
        if isinstance(type_, TFun):
            if not to_python and not self.is_inbound:
                return Unmarshallable(type_, FUNCTION_RESULT)
            if to_python and self.is_async:
                return Unmarshallable(type_, ASYNC_FUNCTION)
            problem = self.first(type_.params, to_python=not to_python)
            return problem or self.find_unmarshallable(type_.result, to_python=to_python)
        if isinstance(type_, TTuple):
            return self.first(type_.items, to_python=to_python)
        if type_.module is not None or type_.built_in == "Result":
            # A user-defined type is passed as an object, regardless of its contents.
            return None
        if self.is_inbound and type_.built_in in WORKFLOW_TYPES:
            # Python reads the result of a run, and supplies the values of a signal.
            return self.first(type_.args, to_python=type_.built_in == "Run")
        if self.is_inbound and type_.built_in == "Name":
            return self.first(type_.args, to_python=False)
        is_stream = type_.built_in == "Stream" and (to_python or self.is_inbound)
        if is_stream or (self.is_inbound and type_.built_in == "Group"):
            return self.first(type_.args, to_python=False) or self.first(type_.args, to_python=True)
        reason = self._of_library(type_, to_python)
        if reason:
            return Unmarshallable(type_, reason)
        if type_.built_in == "Pid":
            # Python can send messages to the pid. If the message type is generic, they are not
            # converted.
            messages = [t for t in without_instance(type_).args if not isinstance(prune(t), TVar)]
            return self.first(messages, to_python=False) if to_python else None
        return self.first(type_.args, to_python=to_python)

    def first(self, types: Iterable[Type], *, to_python: bool) -> Unmarshallable | None:
        """Return the first unconvertible part among `types`, or None."""
        return next(
            filter(None, (self.find_unmarshallable(type_, to_python=to_python) for type_ in types)),
            None,
        )

    def _of_library(self, type_: TCon, to_python: bool) -> str:
        if type_.built_in not in CONVERTIBLE:
            return NO_EQUIVALENT
        if type_.built_in == "Iter":
            if to_python:
                return ITERATOR_PARAMETER
            return ASYNC_ITERATOR if self.is_async else ""
        if type_.built_in == "Option":
            item = prune(type_.args[0])
            if item == UNIT or built_in_name(item) == "Option":
                return AMBIGUOUS_NONE
        return ""


def given_variables(type_: Type, *, to_python: bool = True) -> set[TVar]:
    """Return the type variables whose values flow to Python when `type_` is converted.

    The direction is reversed for the parameters of a function type.
    """
    type_ = prune(type_)
    if isinstance(type_, TVar):
        return {type_} if to_python else set()
    if isinstance(type_, TFun):
        parts = [(part, not to_python) for part in type_.params] + [(type_.result, to_python)]
    else:
        parts = [(part, to_python) for part in children(type_)]
    return {variable for part, way in parts for variable in given_variables(part, to_python=way)}
