"""The decorators of definitions, as editors and documents show them."""

import json
import re
from collections.abc import Mapping

from meshc.syntax import tree
from meshc.syntax.token_kinds import CODE
from meshc.tools.ide.token_index import TokenIndex
from meshc.types.durable.options import OPTIONS
from meshc.types.environment.declarations import ServiceInfo
from meshc.types.typed import DurableFunction, OptionValue, TypedModule

_OPEN, _CLOSE, _COLON, _NL = CODE["("], CODE[")"], CODE[":"], CODE["NL"]
_BEFORE_PYTHON_OPTION = re.compile(r'@python\(\s*"(?:[^"\\]|\\.)*"(?:(\s*,\s*:)\w*)+')
_WORD = re.compile(r"\w*")


def durable_function(module: TypedModule, name: str, arity: int) -> DurableFunction | None:
    """Return the workflow or step of a module that has this name and arity, if there is one."""
    functions = (*module.workflows, *module.steps)
    return next((f for f in functions if (f.ref.name, f.ref.arity) == (name, arity)), None)


def decorator_of(function: DurableFunction) -> str:
    """Return the source of the decorators, with the stored name and the values of all options."""
    decorator = _with_options(function.definition.kind, function.options)
    return f'@stored("{function.stored_name}") {decorator}'


def service_decorators(service: ServiceInfo) -> str:
    """Return the source of a service's decorators, each followed by a space."""
    if service.entity is not None:
        return f'@entity("{service.entity.stored_name}") '
    sharded = f"{_with_options('sharded', service.sharding.options)} " if service.sharding else ""
    return stored_prefix(service.definition.stored) + sharded


def _with_options(kind: str, options: Mapping[str, OptionValue]) -> str:
    listed = ", ".join(f"{name}: {_literal(value)}" for name, value in options.items())
    return f"@{kind}({listed})" if listed else f"@{kind}"


def stored_prefix(stored: tree.StoredName | None) -> str:
    """Return the source of a `@stored` decorator and a space, or "" for None."""
    return "" if stored is None else f'@stored("{stored.name}") '


def _literal(value: OptionValue) -> str:
    return ":infinity" if value is None else json.dumps(value, ensure_ascii=False)


def options_at(words: TokenIndex, offset: int) -> tuple[str, set[str]] | None:
    """Return the kind of a decorator and its other options, if an option can start at `offset`.

    This reads tokens, because a decorator that is being typed does not parse.
    """
    at = words.index(offset) - 1
    while at >= 0 and words.kinds[at] == _NL:
        at -= 1
    if at < 0 or words.word(at) not in ("(", ","):
        return None
    while at >= 0 and words.kinds[at] not in (_OPEN, _CLOSE):
        at -= 1
    if at < 2 or words.kinds[at] != _OPEN or words.word(at - 2) != "@":
        return None
    kind, others = words.word(at - 1), set()
    for index in range(at + 1, len(words.kinds) - 1):
        if words.kinds[index] in (_OPEN, _CLOSE):
            break
        if words.kinds[index + 1] == _COLON and words.starts[index] != offset:
            others.add(words.word(index))
    return (kind, others) if kind in OPTIONS else None


def describe_option(kind: str, name: str) -> tuple[str, str]:
    """Return an example of an option in Mesh source, and its documentation."""
    option = OPTIONS[kind][name]
    return f"@{kind}({name}: {option.example})", option.doc


def python_option_at(text: str, offset: int) -> tree.Span | None:
    """Return the span of the name of the `@python` option at `offset`, which may be incomplete."""
    before = _BEFORE_PYTHON_OPTION.fullmatch(text, text.rfind("@python", 0, offset), offset)
    name = before and _WORD.match(text, before.end(1))
    return tree.Span(*name.span()) if name else None
