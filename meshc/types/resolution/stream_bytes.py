"""Compatibility with programs that expect text from `Http.stream_bytes`.

The function used to be an alias of `Http.stream`. It still is if the callback takes a String.
"""

from __future__ import annotations

from meshc.syntax import tree
from meshc.types.constraints.bytes_like import DataBound
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.constraints.stdlib_signatures import library_function
from meshc.types.environment.refs import LibraryRef
from meshc.types.terms.term import INT, STRING, TCon, TFun, TVar, Type, prune

_BYTES = TCon("Bytes")


def stream_bytes(cx: Context, node: tree.Field) -> Type:
    """Return the type of `Http.stream_bytes/2`. The type of the callback selects the function."""
    piece = cx.fresh()

    def resume(known: Type) -> None:
        is_text = known == STRING
        info = library_function("Http.stream" if is_text else "Http.stream_bytes", 2)
        assert info is not None
        cx.refs[node] = LibraryRef(info.function)
        wanted = STRING if is_text else _BYTES
        failure = cx.unify(wanted, piece, node.span)
        if failure is not None:
            cx.mismatch(failure, wanted, piece, node.span)

    def default() -> None:
        # A callback that only interpolates its argument, or calls its methods, expects text.
        variable = prune(piece)
        bounds = variable.bounds if isinstance(variable, TVar) else None
        uses = [bound for bound in bounds or () if bound is not waiting and not bound.is_weak]
        takes_bytes = not uses or any(isinstance(use, DataBound) for use in uses)
        resume(_BYTES if takes_bytes else STRING)

    waiting = Deferred(piece, (), resume, default)
    cx.open.append(waiting)
    cx.bound(piece, waiting, node.span)
    return TFun((INT, TFun((piece,), STRING)), INT)
