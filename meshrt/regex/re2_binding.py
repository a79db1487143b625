"""The only module that imports RE2's Python binding, which it loads on first use."""

lazy from re2 import _re2 as binding

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Protocol

    Span = tuple[int, int]

    class Compiled(Protocol):
        def Match(self, anchor: Any, text: bytes, start: int, stop: int) -> list[Span]: ...

        def ok(self) -> bool: ...

        def error(self) -> bytes: ...


__mesh_preemptible__ = True

# The size limit of a compiled pattern in bytes, the same as in Rust's `regex` crate.
_LARGEST = 10 << 20

_re2: Any = None
_unanchored: Any = None


class EngineError(ValueError):
    """A pattern that RE2 rejects."""


def compile_pattern(pattern: str) -> Compiled:
    """Compile a pattern in RE2 syntax. Raises `EngineError`."""
    global _re2, _unanchored
    if _re2 is None:
        # In this order, because another thread uses both as soon as `_re2` is set.
        _unanchored, _re2 = binding.RE2.Anchor.UNANCHORED, binding
    options = _re2.RE2.Options()
    options.log_errors = False
    options.max_mem = _LARGEST
    compiled: Compiled = _re2.RE2(pattern.encode("utf-8", "surrogatepass"), options)
    if not compiled.ok():
        raise EngineError(compiled.error().decode("utf-8", "replace"))
    return compiled


def search(compiled: Compiled, text: bytes, start: int) -> list[Span] | None:
    """Return the byte spans of the leftmost match at or after `start` and of its groups, or None.

    An unmatched group has the span (-1, -1).
    """
    spans = compiled.Match(_unanchored, text, start, len(text))
    return None if spans[0][0] < 0 else spans
