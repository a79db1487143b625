"""Signature help: the signature of the current call and its active parameter."""

from typing import Any

from meshc.syntax.token_kinds import CODE, kind_set
from meshc.tools.ide.symbol_info import Signature, durable_overload, signatures
from meshc.tools.ide.symbols import Symbol
from meshc.tools.ide.token_index import TokenIndex
from meshc.tools.lsp.markup import safe_markdown
from meshc.tools.lsp.projects import View
from meshc.types.environment.refs import MethodRef
from meshc.types.expressions.workflows import VARIADIC

_OPENING = kind_set("( [ { %{ IOPEN")
_CLOSING = kind_set(") ] } ICLOSE")
_PAREN, _COMMA = CODE["("], CODE[","]
_PIPES = kind_set("|> SLOT")
_BEGINS = kind_set("do end let fn")


def signature_help(view: View, offset: int) -> dict[str, Any] | None:
    """Return the signature of the innermost call around `offset`."""
    words = view.analysis.names.words
    call = _call(words, offset)
    if call is None:
        return None
    callee, commas = call
    name = view.analysis.names.at(words.ends[callee])
    if name is None:
        return None
    overloads = signatures(view.analysis, name.symbol)
    if not overloads:
        return None
    if name.symbol in [Symbol("function", "", function) for function in VARIADIC]:
        overloads = [_start_signature(view, callee, overloads[0])]
    has_receiver = isinstance(name.node and view.analysis.typed.refs.get(name.node), MethodRef)
    active = commas + has_receiver + _is_piped(words, callee)
    chosen = next(
        (at for at, overload in enumerate(overloads) if len(overload.parameters) > active), 0
    )
    return {
        "signatures": [
            {
                "label": f"{overload.name}("
                f"{', '.join(f'{n}: {t}' for n, t in overload.parameters)})"
                f" -> {overload.result}",
                "parameters": [{"label": f"{n}: {t}"} for n, t in overload.parameters],
                **(
                    {"documentation": {"kind": "markdown", "value": safe_markdown(overload.doc)}}
                    if overload.doc
                    else {}
                ),
            }
            for overload in overloads
        ],
        "activeSignature": chosen,
        "activeParameter": active,
    }


def _start_signature(view: View, callee: int, start: Signature) -> Signature:
    """Return the signature of a start or a schedule for the workflow that it names, if any."""
    names, words = view.analysis.names, view.analysis.names.words
    position = 0 if _is_piped(words, callee) else 1
    for at in range(callee + 2, len(words.kinds)):
        call = _call(words, words.starts[at])
        if call is None or call[0] < callee or (call[0] == callee and call[1] > position):
            break
        name = names.at(words.starts[at]) if call == (callee, position) else None
        for overload in signatures(view.analysis, name.symbol) if name else ():
            assert name is not None
            durable = durable_overload(view.analysis, name.symbol, overload)
            if durable is not None and durable.definition.kind == "workflow":
                first = start.parameters[0]
                parameters = [first, ("workflow", overload.name), *overload.parameters]
                result = start.result.replace("<T>", f"<{overload.result}>")
                return start._replace(parameters=parameters, result=result)
    return start


def _call(words: TokenIndex, offset: int) -> tuple[int, int] | None:
    """Return the token index of the enclosing call's callee, and the number of commas so far."""
    depth = commas = 0
    at = words.index(offset) - 1
    while at >= 0:
        kind = words.kinds[at]
        if kind in _CLOSING:
            depth += 1
        elif kind in _OPENING:
            if depth:
                depth -= 1
            elif kind == _PAREN and words.is_word(at - 1):
                return at - 1, commas
            else:
                commas = 0
        elif kind == _COMMA and not depth:
            commas += 1
        elif kind in _BEGINS and not depth:
            return None
        at -= 1
    return None


def _is_piped(words: TokenIndex, callee: int) -> bool:
    """Return whether a pipe supplies the call's first argument."""
    at = callee
    while at > 1 and words.word(at - 1) == ".":
        at -= 2
    return words.kinds[words.before(words.starts[at])] in _PIPES
