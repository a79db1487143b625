"""Compile-time validation of regex literals."""

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context
from meshc.types.environment.scopes import Env
from meshc.types.terms.term import REGEX, Type
lazy from meshrt.regex.pattern import Regex, RegexTooLarge
lazy from meshrt.regex.syntax import RegexSyntaxError

_OPENING = len("~r/")


def infer_regex(cx: Context, env: Env, node: tree.Regex, hint: Type | None) -> Type:
    # The parser has already reported any other flags.
    flags = "".join(flag for flag in node.flags if flag in "ims")
    try:
        Regex(node.pattern, flags).check()
    except RegexSyntaxError as error:
        start = node.span.start + _OPENING
        stop = min(start + error.stop, node.span.end)
        _report(cx, error.message, Span(min(start + error.start, stop - 1), stop))
    except RegexTooLarge:
        _report(cx, "the compiled pattern exceeds 10 MB", node.span)
    return REGEX


def _report(cx: Context, message: str, span: Span) -> None:
    cx.error(
        "P0001",
        f"invalid regex: {message}",
        span,
        label=message,
        helps=[
            "the syntax is that of Rust's regex crate, which has no look-around or backreferences"
        ],
    )
