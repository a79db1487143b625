"""The exception classes for the errors that the functions of a program return.

An `except` clause cannot name a generic class with its argument. Each struct or sum type that is
used as an error therefore gets a subclass of `MeshError`, such as `RefusalException`.
"""

from collections.abc import Iterable

from meshc.bindings.context import BindingContext
from meshc.lower.foreign.descriptors import class_of, is_service
from meshc.types.terms.term import (
    Scheme,
    TCon,
    Type,
    all_subterms,
    monotype,
    prune,
    type_argument,
)
from meshc.types.typed import TypedModule

ERRORS = "meshrt.python.errors"
"""The module with the base classes."""


def error_types(modules: Iterable[TypedModule]) -> set[tuple[str, str]]:
    """Return the module and the name of each declared type that a signature has as an error."""
    signatures: list[Scheme | Type] = []
    for module in modules:
        signatures += [function.scheme for function in module.functions if function.public]
        for service in module.services:
            clients = module.interface.services[service.definition.name].clients
            signatures += [client.type for client in clients.values()]
    errors = (type_argument(part, "Result", 1) for part in all_subterms(map(monotype, signatures)))
    return {
        (error.module, error.name)
        for error in map(prune, filter(None, errors))
        if isinstance(error, TCon) and error.module is not None
    }


def exception_class(module: BindingContext, error: Type) -> str:
    """Import the class that is raised for an `Err` of the type `error`, and return its name."""
    error = prune(error)
    if isinstance(error, TCon):
        if error.built_in == "String":
            return module.runtime(ERRORS, "StringException")
        if error.built_in == "WorkflowError":
            return module.runtime(ERRORS, "WorkflowError")
        is_listed = (error.module, error.name) in module.error_types
        if (
            error.module
            and is_listed
            and not is_service(module, error)
            and not class_of(module, error)
        ):
            return module.public(error.module, ("exception", error.name))
    return module.runtime(ERRORS, "MeshError")


def with_raises(
    module: BindingContext, doc: str | None, result: Type, actor: str = ""
) -> str | None:
    """Return the docstring `doc` with the exception for `result`, if that is a `Result`.

    `actor` is the function that raises it, unless that is the documented one.
    """
    result = prune(result)
    if not (isinstance(result, TCon) and result.built_in == "Result"):
        return doc
    cls = exception_class(module, result.args[1])
    line = f"{f'`{actor}` raises' if actor else 'Raises'} `{cls}` for an `Err`."
    return f"{doc}\n\n{line}" if doc else line
