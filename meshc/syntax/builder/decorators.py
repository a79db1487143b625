"""Builder rules for the decorators of functions and services."""

from __future__ import annotations

import re
from typing import NamedTuple

from parsimonious.nodes import Node

from meshc.syntax.builder.context import TreeBuilder
from meshc.syntax.token_kinds import CODE
from meshc.syntax.tree import Durable

_FUNCTION_DECORATORS = ("cluster", "step", "workflow")
_DECORATED = {**dict.fromkeys(_FUNCTION_DECORATORS, "a function"), "entity": "a service"}
DECORATORS = tuple(sorted((*_DECORATED, "python")))
"""The names of all decorators."""
STORED_NAME = re.compile(r"\w+(\.\w+)*")
"""The form of the stored name of an entity, a workflow or a step."""
# The count that `@cluster` has when no number is written.
_DEFAULT_CLUSTER_COUNT = 2
OPTION_EXAMPLES = {"step": "@step(retries: 3)", "workflow": '@workflow(cron: "0 14 * * *")'}
"""An example for each decorator that has named options, for error messages."""


class FunctionDecorator(NamedTuple):
    """The decorator of a function, as the attributes of `FunctionDef`. At most one is set."""

    cluster: int | None = None
    durable: Durable | None = None


def build_function_decorator(cx: TreeBuilder, decorators: Node) -> FunctionDecorator:
    """Build the decorator of a function, and report any further one."""
    if not decorators.children:
        return FunctionDecorator()
    first, *others = decorators.children
    _, name, arguments = first.children
    word = cx.word(name.start)
    if word not in _FUNCTION_DECORATORS:
        _report_misplaced(cx, name, "a function")
        return FunctionDecorator()
    for other in others:
        _report_second(cx, word, other)
    if word == "cluster":
        return FunctionDecorator(cluster=_cluster_count(cx, arguments))
    return FunctionDecorator(durable=_durable(cx, first))


def reject_decorators(
    cx: TreeBuilder, decorators: Node, target: str, allowed: str = "", help: str | None = None
) -> None:
    """Report each function decorator other than `allowed` as not allowed on `target`."""
    for decorator in decorators.children:
        word = cx.word(decorator.start + 1)
        if word in _FUNCTION_DECORATORS and word != allowed:
            cx.problem_at(decorator.start, f"`@{word}` is not allowed on {target}", help=help)


def _report_second(cx: TreeBuilder, first: str, decorator: Node) -> None:
    name = decorator.children[1]
    word = cx.word(name.start)
    if word not in _FUNCTION_DECORATORS:
        _report_misplaced(cx, name, "a function")
    elif word == first:
        cx.problem(decorator, f"`@{word}` is repeated", help="remove one of them")
    else:
        help_ = "keep one decorator, and move the other to a function of its own"
        cx.problem(decorator, f"a function cannot have both `@{first}` and `@{word}`", help=help_)


def _cluster_count(cx: TreeBuilder, arguments: Node) -> int | None:
    """Return the `N` of `@cluster(N)`, or None after an error."""
    if not arguments.children:
        return _DEFAULT_CLUSTER_COUNT
    if cx.kinds[arguments.start + 1] != CODE["INT"]:
        cx.problem_at(arguments.start + 1, "expected an integer", help="write `@cluster(3)`")
        return None
    return cx.int_at(arguments.start + 1)


def _durable(cx: TreeBuilder, decorator: Node) -> Durable:
    _, name, arguments = decorator.children
    kind = cx.word(name.start)
    options = []
    if arguments.children and arguments.children[0].expr.name == "decorator_value":
        message = f"the options of `@{kind}` have names"
        cx.problem_at(arguments.start + 1, message, help=f"write `{OPTION_EXAMPLES[kind]}`")
    elif arguments.children:
        options = cx.optional_spread(arguments.children[0].children[1])
    return Durable(cx.span(decorator), kind, tuple(options))


def build_stored_name(cx: TreeBuilder, decorator: Node) -> str | None:
    """Check the decorator of a service, and return the name in `@entity("Old.Name")` or None."""
    _, name, value = decorator.children
    if cx.word(name.start) != "entity":
        _report_misplaced(cx, name, "a service")
    elif value.children:
        at = value.start + 1
        if cx.kinds[at] == CODE["STR"] and STORED_NAME.fullmatch(cx.string_at(at)):
            return cx.string_at(at)
        cx.problem_at(
            at,
            "invalid stored name for an entity",
            help='write the name as a string of dotted words, such as `@entity("Main.Account")`',
        )
    return None


def _report_misplaced(cx: TreeBuilder, name: Node, target: str) -> None:
    """Report a decorator that is unknown, or that does not apply to `target`."""
    word = cx.word(name.start)
    if word in _DECORATED:
        help_ = f"`@{word}` must be followed by {_DECORATED[word]}"
        cx.problem(name, f"`@{word}` is not allowed on {target}", help=help_)
    else:
        help_ = "the decorators are `@cluster`, `@entity`, `@python`, `@step` and `@workflow`"
        cx.problem(name, f"unknown decorator `@{word}`", help=help_)
