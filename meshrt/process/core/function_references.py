"""Function references: the form in which a function value travels to another node.

No code is sent. A reference is the identity of a function with the values that are bound to it. The
receiver looks the identity up in its own build.

* A top-level function or actor is identified by its name, arity and printed types, and is found in
  `FUNCTIONS`. Only its dictionaries are bound (`meshrt.process.core.named_dictionaries`).
* Any other function is identified by a digest of its typed source, which takes the place of the
  parameter types. Its name is only for messages. `FACTORIES` has the function that creates it from
  the bound values, which are its captures and its dictionaries.

The compiler's side is `meshc.lower.expressions.function_values`.
"""

from collections.abc import Callable, Mapping
from typing import Any, Final

from meshrt.process.core.entry_points import adapted_function, call_plain
from meshrt.process.core.named_dictionaries import keys_of, local_arguments, with_names
from meshrt.process.core.spawning import FUNCTIONS, ActorStarter
from meshrt.process.core.suspending import Suspending
from meshrt.values.dropped_results import DIGEST, without_result
from meshrt.values.preemption_marks import preemptible_in_callback

Identity = tuple[str, int, str, str]
"""The name, arity, parameter types and result type of a function. An actor's result type is ""."""

DIGEST_PREFIX: Final = "#"
"""The first character of a digest, with which no list of parameter types starts."""

UNIDENTIFIED: Final = "a function that is not written in Mesh"
"""The description of a function value without a reference."""

FACTORIES: Final[dict[str, Callable[..., Any]]] = {}
"""The factory for each digest.

The factory of a group of local functions returns a tuple. A digest ends with a dot and the index
of its function.
"""


def register_factories(table: Mapping[str, Callable[..., Any]]) -> None:
    """Add the factories of a module to `FACTORIES`."""
    FACTORIES.update(table)


register_factories({DIGEST: without_result})


def identified[F: Callable[..., Any]](
    function: F,
    identity: Identity,
    captures: tuple[Any, ...] = (),
    keys: tuple[str, ...] = (),
    *dictionaries: Any,
) -> F:
    """Record the reference of a Python function, and return the function."""
    function.mesh_reference = identity, captures, keys, dictionaries  # type: ignore[attr-defined]
    return function


def reference_of(function: Any) -> tuple[Identity, tuple[Any, ...]] | None:
    """Return the identity and the bound values of a function value.

    Return None if the compiler has not identified it, as for a function from Python.
    """
    if function.__class__ is Suspending:
        function = function.generator
    starter = function if function.__class__ is ActorStarter else None
    reference = getattr(starter.entry if starter else function, "mesh_reference", None)
    if reference is None:
        return None
    identity, captures, keys, dictionaries = reference
    if starter:
        keys, dictionaries = keys_of(starter.entry), starter.dictionaries
    return identity, with_names(captures, keys, *dictionaries) if dictionaries else captures


def find_entry(
    name: str, arity: int, signature: str, result: str | None, arguments: tuple[Any, ...]
) -> tuple[Callable[..., Any], tuple[Any, ...]] | str:
    """Return the entry point that a request names and its arguments, or else an error message.

    `arguments` end with the bound values. `result` is None for a spawn, which does not compare it.
    """
    if signature.startswith(DIGEST_PREFIX):
        function = _create(signature, arguments[arity:])
        if isinstance(function, str):
            return f"unknown function `{name[:200]}` ({function})"
        if isinstance(function, Suspending):
            return function.generator, arguments[:arity]
        return call_plain, (function, *arguments[:arity])
    entry = _find_named(name, arity, signature, result)
    if isinstance(entry, str):
        return entry
    local = arguments if len(arguments) == arity else local_arguments(entry, arity, arguments)
    if isinstance(local, str):
        return local
    # A call of an actor's value starts the actor.
    return ActorStarter(entry) if result == "" else entry, local


def find_value(identity: Identity, bound: tuple[Any, ...]) -> Callable[..., Any] | str:
    """Return the function value for a result of `reference_of`, or else an error message."""
    _, _, signature, result = identity
    if signature.startswith(DIGEST_PREFIX):
        return _create(signature, bound)
    entry = _find_named(*identity)
    dictionaries = entry if isinstance(entry, str) else local_arguments(entry, 0, bound)
    if isinstance(entry, str) or isinstance(dictionaries, str):
        return str(dictionaries)
    if not result:
        return Suspending(ActorStarter(identified(entry, identity), *dictionaries))
    function = adapted_function(entry)

    @preemptible_in_callback
    def with_dictionaries(*arguments: Any) -> Any:
        return function(*arguments, *dictionaries)

    value = identified(with_dictionaries if bound else function, identity, bound)
    return Suspending(value) if function is entry else value


def _create(digest: str, bound: tuple[Any, ...]) -> Callable[..., Any] | str:
    """Return the function with this digest and these bound values, or else an error message."""
    factory = FACTORIES.get(digest)
    if factory is None:
        return "the receiver's build has none with the same code and types"
    captures = factory.__code__.co_argcount - len(keys_of(factory))
    arguments = local_arguments(factory, captures, bound)
    if isinstance(arguments, str):
        return arguments
    created: Callable[..., Any] | tuple[Callable[..., Any], ...] = factory(*arguments)
    return created[int(digest.rpartition(".")[2])] if isinstance(created, tuple) else created


def _find_named(
    name: str, arity: int, signature: str, result: str | None
) -> Callable[..., Any] | str:
    """Return the entry point of a top-level function or actor, or else an error message."""
    definition = FUNCTIONS.get((name, arity))
    if definition is not None and definition[1] == signature and result in (None, definition[2]):
        return definition[0]
    requested_text = _format_signature(name, signature, result or "")
    if definition is not None:
        _, own_signature, own_result = definition
        defined_text = _format_signature(
            name, own_signature, own_result if result is not None else ""
        )
        return f"{requested_text} does not match the remote signature {defined_text}"
    others = sorted(
        name + known_signature
        for (known_name, _), (_, known_signature, _) in FUNCTIONS.items()
        if known_name == name
    )
    if others:
        return f"{requested_text} does not match the remote signature {', '.join(others)}"
    return f"undefined function {requested_text}"


def _format_signature(name: str, signature: str, result: str) -> str:
    return f"{name}{signature} -> {result}" if result else name + signature
