"""The inspector: a subprocess that imports Python packages and inspects their signatures.

Its arguments are the project directory and the project's `python_setup` as JSON. It reads one JSON
query per line from standard input and writes one JSON response per line. Output from the imported
packages is discarded.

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
from meshrt.python.django_support import set_up
from meshrt.python.module_path import add_project
from meshrt.python.name_lookup import add_directories
from meshrt.python.project_package import offer, project_name
from meshrt.system.run_mode import RUN_MODE

_django_settings = ""


class Missing(Exception):
    """The name cannot be resolved. The message names the missing part."""


def find(dotted: str) -> Any:
    """Resolve a dotted name in the same way as a running program. Raises `Missing`."""
    first, *rest = dotted.split(".")
    if hasattr(builtins, first):
        target = getattr(builtins, first)
    else:
        try:
            if _django_settings and first not in sys.stdlib_module_names:
                set_up(_django_settings)
            target = import_module(first)
        except ModuleNotFoundError as error:
            raise Missing(
                f"the Python package `{error.name}` is not installed in {sys.prefix}"
            ) from None
        except (Exception, SystemExit) as error:
            raise Missing(f"cannot import `{first}`: {type(error).__name__}: {error}") from None
    path = first
    for part in rest:
        try:
            target = getattr(target, part)
        except AttributeError:
            try:
                target = import_module(f"{path}.{part}")
            except ImportError:
                closest = suggest(part, dir(target))
                advice = f"; did you mean `{closest}`?" if closest else ""
                raise Missing(f"`{path}` has no `{part}`{advice}") from None
        path = f"{path}.{part}"
    return target


def check(text: str, parameters: list[str], options: list[str], is_type: bool) -> Iterator[str]:
    """Yield the problems of a declaration. `text` is its Python expression with explicit calls."""
    expression = ast.parse(text, mode="eval").body
    called = {id(node.func): node for node in ast.walk(expression) if isinstance(node, ast.Call)}
    for node in _names(expression):
        name = ast.unparse(node)
        if name.partition(".")[0] in parameters:
            continue
        try:
            target = find(name)
        except Missing as missing:
            yield str(missing)
            continue
        if is_type and not isinstance(target, type):
            yield f"`{name}` is not a class"
        call = called.get(id(node))
        if call is not None:
            yield from _check_call(name, target, call, options)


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


def _check_call(name: str, function: Any, call: ast.Call, options: list[str]) -> Iterator[str]:
    if inspect.iscoroutinefunction(function) and not {"trio", "asyncio"} & set(options):
        yield f"`{name}` is an async function: declare it with `:asyncio` or `:trio`"
    signature = _signature(function)
    unpacked = any(isinstance(argument, ast.Starred) for argument in call.args)
    if (
        signature is None
        or unpacked
        or any(keyword_arg.arg is None for keyword_arg in call.keywords)
    ):
        return
    try:
        signature.bind(
            *call.args,
            **{
                keyword_arg.arg: keyword_arg.value
                for keyword_arg in call.keywords
                if keyword_arg.arg
            },
        )
    except TypeError as error:
        yield f"`{name}{signature}`: {error}"


def _signature(function: Any) -> inspect.Signature | None:
    try:
        return inspect.signature(function)
    except (ValueError, TypeError):
        # Some C functions have no signature.
        return None


def describe(name: str) -> dict[str, Any]:
    """Return the information needed to declare a function, class or value."""
    target = find(name)
    module = getattr(target, "__module__", None) or name.partition(".")[0]
    described: dict[str, Any] = {
        "name": name,
        "module": module,
        "classes": {},
        "has_signature": True,
        "qualname": getattr(target, "__qualname__", name.rpartition(".")[2]),
        "is_type": isinstance(target, type),
        "is_async": inspect.iscoroutinefunction(target),
        "parameters": None,
        "result": None,
        "class": f"{type(target).__module__}.{type(target).__qualname__}",
    }
    signature = _signature(target) if callable(target) else None
    if signature is not None:
        described["parameters"] = [
            [
                parameter.name,
                parameter.kind.name,
                parameter.default is not parameter.empty,
                _format_annotation(parameter.annotation),
            ]
            for parameter in signature.parameters.values()
        ]
        described["result"] = _format_annotation(signature.return_annotation)
    elif callable(target):
        described["parameters"] = []
        described["has_signature"] = False
    described["classes"] = dict(_classes(module, name.partition(".")[0]))
    return described


def _classes(module: str, package: str) -> Iterator[tuple[str, str]]:
    """Yield the name and import path of each class that a module's annotations may refer to.

    The package's re-exports come last, so that their shorter paths take precedence.
    """
    for source in (module, package):
        for name, member in list(vars(sys.modules.get(source, builtins)).items()):
            if isinstance(member, type) and not hasattr(builtins, name):
                yield name, f"{source}.{name}"


def _format_annotation(annotation: Any) -> str | None:
    """Format an annotation as source code with qualified names."""
    if annotation is inspect.Signature.empty:
        return None
    return annotation if isinstance(annotation, str) else inspect.formatannotation(annotation)


def main() -> None:
    """Respond to the queries on standard input."""
    global _django_settings
    response_file = os.fdopen(os.dup(1), "w")
    with open(os.devnull, "w") as nothing:
        os.dup2(nothing.fileno(), 1)
        os.dup2(nothing.fileno(), 2)
    # As in a running program, an `install` or a `connect` in an imported module has no effect.
    RUN_MODE.is_standalone = True
    add_project(sys.argv[1])
    offer(project_name(sys.argv[1]))
    if setup := json.loads(sys.argv[2]):
        root, path, _django_settings, _ = setup
        add_directories(os.path.abspath(root), path)
    for line in sys.stdin:
        kind, *question = json.loads(line)
        response: Any
        try:
            response = list(check(*question)) if kind == "check" else describe(*question)
        except Missing as missing:
            response = str(missing)
        response_file.write(json.dumps(response) + "\n")
        response_file.flush()
