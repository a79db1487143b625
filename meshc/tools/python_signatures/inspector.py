"""The inspector: a subprocess that imports Python packages and inspects their signatures.

Its argument is the project directory. It reads one JSON query per line from standard input and
writes one JSON response per line. Output from the imported packages is discarded.

The query `["check", text, parameters, options, is_type]` returns a list of problems. The query
`["propose", name]` returns the result of `describe`, or an error message.
"""

from __future__ import annotations

import ast
import builtins
import inspect
import json
import os
import sys
from collections.abc import Iterator
from importlib import import_module
from typing import Any

from meshc.diagnostics.suggest import suggest
from meshrt.python.module_path import add_project


class Missing(Exception):
    """The name cannot be resolved. The message names the missing part."""


def find(dotted: str) -> Any:
    """Resolve a dotted name in the same way as a running program. Raises `Missing`."""
    first, *rest = dotted.split(".")
    if hasattr(builtins, first):
        found = getattr(builtins, first)
    else:
        try:
            found = import_module(first)
        except ModuleNotFoundError as error:
            raise Missing(
                f"the Python package `{error.name}` is not installed in {sys.prefix}"
            ) from None
        except (Exception, SystemExit) as error:
            raise Missing(f"cannot import `{first}`: {type(error).__name__}: {error}") from None
    path = first
    for part in rest:
        try:
            found = getattr(found, part)
        except AttributeError:
            try:
                found = import_module(f"{path}.{part}")
            except ImportError:
                near = suggest(part, dir(found))
                advice = f"; did you mean `{near}`?" if near else ""
                raise Missing(f"`{path}` has no `{part}`{advice}") from None
        path = f"{path}.{part}"
    return found


def check(text: str, parameters: list[str], options: list[str], is_type: bool) -> Iterator[str]:
    """Yield the problems of a declaration. `text` is its Python expression with explicit calls."""
    expression = ast.parse(text, mode="eval").body
    called = {id(node.func): node for node in ast.walk(expression) if isinstance(node, ast.Call)}
    for node in _names(expression):
        name = ast.unparse(node)
        if name.partition(".")[0] in parameters:
            continue
        try:
            found = find(name)
        except Missing as missing:
            yield str(missing)
            continue
        if is_type and not isinstance(found, type):
            yield f"`{name}` is not a class"
        call = called.get(id(node))
        if call is not None:
            yield from _check_call(name, found, call, options)


def _names(expression: ast.expr) -> Iterator[ast.expr]:
    """Yield the maximal dotted names in an expression."""
    waiting: list[ast.AST] = [expression]
    while waiting:
        node = waiting.pop()
        first = node
        while isinstance(first, ast.Attribute):
            first = first.value
        if isinstance(first, ast.Name) and isinstance(node, ast.expr):
            yield node
        else:
            waiting += reversed(list(ast.iter_child_nodes(node)))


def _check_call(name: str, found: Any, call: ast.Call, options: list[str]) -> Iterator[str]:
    if inspect.iscoroutinefunction(found) and not {"trio", "asyncio"} & set(options):
        yield f"`{name}` is an async function: declare it with `:asyncio` or `:trio`"
    signature = _signature(found)
    unpacked = any(isinstance(argument, ast.Starred) for argument in call.args)
    if signature is None or unpacked or any(each.arg is None for each in call.keywords):
        return
    try:
        signature.bind(*call.args, **{each.arg: each.value for each in call.keywords if each.arg})
    except TypeError as error:
        yield f"`{name}{signature}`: {error}"


def _signature(found: Any) -> inspect.Signature | None:
    try:
        return inspect.signature(found)
    except (ValueError, TypeError):
        # Some C functions have no signature.
        return None


def describe(name: str) -> dict[str, Any]:
    """Return the information needed to declare a function, class or value."""
    found = find(name)
    module = getattr(found, "__module__", None) or name.partition(".")[0]
    described: dict[str, Any] = {
        "name": name,
        "module": module,
        "classes": {},
        "has_signature": True,
        "qualname": getattr(found, "__qualname__", name.rpartition(".")[2]),
        "is_type": isinstance(found, type),
        "is_async": inspect.iscoroutinefunction(found),
        "parameters": None,
        "result": None,
        "class": f"{type(found).__module__}.{type(found).__qualname__}",
    }
    signature = _signature(found) if callable(found) else None
    if signature is not None:
        described["parameters"] = [
            [each.name, each.kind.name, each.default is not each.empty, _written(each.annotation)]
            for each in signature.parameters.values()
        ]
        described["result"] = _written(signature.return_annotation)
    elif callable(found):
        described["parameters"] = []
        described["has_signature"] = False
    described["classes"] = dict(_classes(module, name.partition(".")[0]))
    return described


def _classes(module: str, package: str) -> Iterator[tuple[str, str]]:
    """Yield the name and import path of each class that a module's annotations may refer to.

    The package's re-exports come last, so that their shorter paths take precedence.
    """
    for source in (module, package):
        for name, found in list(vars(sys.modules.get(source, builtins)).items()):
            if isinstance(found, type) and not hasattr(builtins, name):
                yield name, f"{source}.{name}"


def _written(annotation: Any) -> str | None:
    """Format an annotation as source code with qualified names."""
    if annotation is inspect.Signature.empty:
        return None
    return annotation if isinstance(annotation, str) else inspect.formatannotation(annotation)


def main() -> None:
    """Respond to the queries on standard input."""
    answers = os.fdopen(os.dup(1), "w")
    with open(os.devnull, "w") as nothing:
        os.dup2(nothing.fileno(), 1)
        os.dup2(nothing.fileno(), 2)
    add_project(sys.argv[1])
    for line in sys.stdin:
        kind, *question = json.loads(line)
        answer: Any
        try:
            answer = list(check(*question)) if kind == "check" else describe(*question)
        except Missing as missing:
            answer = str(missing)
        answers.write(json.dumps(answer) + "\n")
        answers.flush()
