"""The only module that imports RE2's Python binding, which it loads on first use."""

lazy from re2 import _re2

lazy from meshrt.regex.re2_types import Compiled, Span

__mesh_preemptible__ = True

_LARGEST = 10 << 20
"""The memory of a compiled regular expression.

Limit (library, bytes): The pattern is invalid.

Rust's `regex` crate has the same limit.
"""

# The anchor of each search, which takes long to look up in the binding.
_unanchored: object = None


class EngineError(ValueError):
    """A pattern that RE2 rejects."""


def compile_pattern(pattern: str) -> Compiled:
    """Compile a pattern in RE2 syntax. Raises `EngineError`."""
    global _unanchored
    _unanchored = _re2.RE2.Anchor.UNANCHORED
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
