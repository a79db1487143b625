"""The wrapper for a callback whose result is dropped, because its parameter is `Fun(…) -> ()`."""

from types import GeneratorType
lazy from collections.abc import Callable, Generator

__mesh_preemptible__ = True

DIGEST = "#without_result.0"
"""The digest by which other nodes find `without_result`, as the factory of its wrappers."""


def without_result(function: Callable[..., object], arity: int) -> Callable[..., object]:
    """Return a function that calls `function` and returns `()`. It suspends if `function` does."""
    generator = getattr(function, "generator", None)

    def plain(*arguments: object) -> None:
        function(*arguments)

    def suspending(*arguments: object) -> Generator[object, object]:
        assert generator is not None
        steps = generator(*arguments)
        if isinstance(steps, GeneratorType):
            yield from steps

    wrapper: Callable[..., object] = plain if generator is None else suspending
    # The wrapper can be sent if `function` can (`meshrt.process.core.function_references`).
    reference = ("callback", arity, DIGEST, ""), (function, arity), (), ()
    wrapper.mesh_reference = reference  # type: ignore[attr-defined]
    # This is `Suspending`. Importing it would load Trio in programs without processes.
    cls: Callable[..., Callable[..., object]] = function.__class__
    return wrapper if generator is None else cls(wrapper)
