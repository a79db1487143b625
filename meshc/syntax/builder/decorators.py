"""Builder rules for decorators."""

import re
from typing import NamedTuple

from parsimonious.nodes import Node

from meshc.syntax.builder.context import TreeBuilder
from meshc.syntax.token_kinds import CODE
from meshc.syntax.tree import NO_COUNT, Durable, FieldInit, Span, StoredName, ViewIndex

_KINDS = ("cluster", "step", "workflow")
"""The decorators of which a function can have only one."""
DECORATED = {
    **dict.fromkeys(_KINDS, "a function"),
    "entity": "a service",
    "sharded": "a service",
    "index": "the `view` function of an entity",
    "stored": "a struct, sum type, field, variant, service, handler, workflow or step",
}
"""The definitions to which each decorator applies, for error messages."""
DECORATORS = tuple(sorted((*DECORATED, "python")))
"""The names of all decorators."""
# No form can contain `@` or `#`, which the runtime uses in its internal names.
_MEMBER_NAME = re.compile(r"[^\W\d]\w*")
# The module distinguishes the name from those of the built-in types.
_FULL_NAME = re.compile(r"\w+(\.\w+)+")
_ENTITY_NAME = re.compile(r"\w+(\.\w+)*")
OPTION_EXAMPLES = {
    "step": "@step(retries: 3)",
    "workflow": '@workflow(cron: "0 14 * * *")',
    "sharded": "@sharded(idle: 60000)",
}
"""An example for each decorator that has named options, for error messages."""
FORMER_BUILT_IN_SUMS = frozenset({"EntityError"})
"""The stored names that earlier releases have written, and that a program's sum type can take."""
# The behaviour of an entity in place of each option of `@sharded`.
_ENTITY_BEHAVIOUR = {
    "idle": "an idle entity leaves memory by itself, and its state stays in the store",
    "role": "every node that runs the program hosts its entities",
    "unreadable": "an entity never discards its state, so convert an old one with `upgrade`",
}
_STORED_EXAMPLES = {
    "a struct": "Main.Cart",
    "a sum type": "Main.Status",
    "a service": "Main.Account",
    "an entity": "Main.Account",
    "a function": "Main.old_name",
    "a field": "old_name",
    "a variant": "OldName",
    "a handler": "OldName",
    "a watch": "OldName",
}


class FunctionDecorators(NamedTuple):
    """The decorators of a function, as the attributes of `FunctionDef`."""

    cluster: int | None = None
    durable: Durable | None = None
    stored: StoredName | None = None
    indexes: tuple[ViewIndex, ...] = ()


class ServiceDecorators(NamedTuple):
    """The decorators of a service, as the attributes of `ServiceDef`."""

    is_entity: bool
    stored: StoredName | None
    sharded: Durable | None


def build_function_decorators(cx: TreeBuilder, decorators: Node, name: str) -> FunctionDecorators:
    """Build the decorators of the function `name`, and report those that it cannot have."""
    if not decorators.children:
        return FunctionDecorators()
    allowed = (*_KINDS, "stored", *(["index"] if name == "view" else []))
    by_word = _by_word(cx, decorators, "a function", allowed)
    kind, *other_kinds = [word for word in by_word if word in _KINDS] or [""]
    for other in other_kinds:
        help_ = "keep one decorator, and move the other to a function of its own"
        message = f"a function cannot have both `@{kind}` and `@{other}`"
        cx.problem(by_word[other], message, help=help_)
    durable = _durable(cx, by_word[kind]) if kind in OPTION_EXAMPLES else None
    stored = None
    if "stored" in by_word and durable is not None:
        stored = _stored_name(cx, by_word["stored"], "a function")
    elif "stored" in by_word:
        help_ = "only a function with `@workflow` or `@step` has a stored name"
        cx.problem(by_word["stored"], f"`@stored` is not allowed on `{name}`", help=help_)
    indexes = [node for node in decorators.children if _word(cx, node) == "index"]
    return FunctionDecorators(
        _cluster_count(cx, by_word[kind].children[2]) if kind == "cluster" else None,
        durable,
        stored,
        tuple(_index(cx, node) for node in indexes if "index" in by_word),
    )


def build_service_decorators(cx: TreeBuilder, decorators: Node) -> ServiceDecorators:
    """Build the decorators of a service, and report those that it cannot have."""
    by_word = _by_word(cx, decorators, "a service", ("entity", "sharded", "stored"))
    entity, stored = by_word.get("entity"), by_word.get("stored")
    sharded = None
    if "sharded" in by_word and entity is None:
        sharded = _durable(cx, by_word["sharded"])
    elif "sharded" in by_word:
        help_ = "keep `@entity` to store the state, or `@sharded` to hold it in memory"
        message = "a service cannot have both `@entity` and `@sharded`"
        cx.problem(by_word["sharded"], message, help=help_)
    if entity is not None and entity.children[2].children:
        has_options = _argument_form(entity) == "decorator_options"
        if has_options and (options := _durable(cx, entity).options):
            _report_entity_options(cx, options)
            return ServiceDecorators(True, None, None)
        if stored is None:
            return ServiceDecorators(True, _stored_name(cx, entity, "an entity"), None)
        help_ = "write `@entity` without an argument"
        cx.problem(entity, "the entity has two stored names", help=help_)
    target = "a service" if entity is None else "an entity"
    name = None if stored is None else _stored_name(cx, stored, target)
    return ServiceDecorators(entity is not None, name, sharded)


def build_stored_name(cx: TreeBuilder, decorators: Node, target: str) -> StoredName | None:
    """Build the `@stored` of a type or a member, such as "a field", and report other decorators."""
    if not decorators.children:
        return None
    # The grammar admits `@python` only on a struct.
    stored = _by_word(cx, decorators, target, ("stored", "python")).get("stored")
    return None if stored is None else _stored_name(cx, stored, target)


def reject_decorators(
    cx: TreeBuilder, decorators: Node, target: str, allowed: str = "", help: str | None = None
) -> None:
    """Report each function decorator other than `allowed` as not allowed on `target`."""
    for decorator in decorators.children:
        word = _word(cx, decorator)
        if word in _KINDS and word != allowed:
            cx.problem_at(decorator.start, f"`@{word}` is not allowed on {target}", help=help)


def span_after(cx: TreeBuilder, decorators: Node, member: Node) -> Span:
    """Return the span of a field, a variant or a handler without its decorators."""
    return Span(cx.starts[decorators.end], cx.ends[member.end - 1])


def _word(cx: TreeBuilder, decorator: Node) -> str:
    return cx.word(decorator.start + 1)


def _by_word(
    cx: TreeBuilder, decorators: Node, target: str, allowed: tuple[str, ...]
) -> dict[str, Node]:
    """Return the first decorator of each name in `allowed`. Report repeated and other ones."""
    by_word: dict[str, Node] = {}
    for decorator in decorators.children:
        word = _word(cx, decorator)
        if word not in allowed:
            _report_misplaced(cx, decorator.children[1], target)
        elif by_word.setdefault(word, decorator) is not decorator and word != "index":
            cx.problem(decorator, f"`@{word}` is repeated", help="remove one of them")
    return by_word


def _argument_form(decorator: Node) -> str:
    """Return the name of the grammar rule of a decorator's arguments, or "" if it has none."""
    arguments = decorator.children[2].children
    return arguments[0].expr.name if arguments else ""


def _cluster_count(cx: TreeBuilder, arguments: Node) -> int | None:
    """Return the `N` of `@cluster(N)`, or None after an error."""
    if not arguments.children:
        return NO_COUNT
    if cx.kinds[arguments.start + 1] != CODE["INT"]:
        cx.problem_at(arguments.start + 1, "expected an integer", help="write `@cluster(3)`")
        return None
    return cx.int_at(arguments.start + 1)


def _durable(cx: TreeBuilder, decorator: Node) -> Durable:
    kind, arguments = _word(cx, decorator), decorator.children[2]
    options = []
    if _argument_form(decorator) == "decorator_options":
        options = cx.optional_spread(arguments.children[0].children[1])
    elif arguments.children:
        message = f"the options of `@{kind}` have names"
        cx.problem_at(arguments.start + 1, message, help=f"write `{OPTION_EXAMPLES[kind]}`")
    return Durable(cx.span(decorator), kind, tuple(options))


def _index(cx: TreeBuilder, decorator: Node) -> ViewIndex:
    tokens = []
    if _argument_form(decorator) == "decorator_names":
        tokens = cx.words(decorator.children[2].children[0].children[1])
    else:
        help_ = "write `@index(placed)` or `@index(customer, placed)`"
        cx.problem(decorator, "`@index` needs the names of fields", help=help_)
    return ViewIndex(cx.span(decorator), tuple((cx.word(at), cx.token_span(at)) for at in tokens))


def _stored_name(cx: TreeBuilder, decorator: Node, target: str) -> StoredName | None:
    """Return the name in `@stored("…")` or `@entity("…")`, or None after an error."""
    example = _STORED_EXAMPLES[target]
    is_dotted = "." in example
    at = decorator.start + (3 if _argument_form(decorator) else 1)
    form = _ENTITY_NAME if target == "an entity" else _FULL_NAME if is_dotted else _MEMBER_NAME
    name = cx.string_at(at) if cx.kinds[at] == CODE["STR"] else ""
    if form.fullmatch(name) or (target == "a sum type" and name in FORMER_BUILT_IN_SUMS):
        return StoredName(cx.span(decorator), name)
    content = "of dotted words" if is_dotted else "with one word"
    if form is _FULL_NAME:
        content += " that begins with the module"
    help_ = f'write the name as a string {content}, such as `@{_word(cx, decorator)}("{example}")`'
    cx.problem_at(at, f"invalid stored name for {target}", help=help_)
    return None


def _report_entity_options(cx: TreeBuilder, options: tuple[FieldInit, ...]) -> None:
    for option in options:
        instead = _ENTITY_BEHAVIOUR.get(option.name, "`@entity` accepts only a stored name")
        message = f"an entity has no option `{option.name}:`"
        cx.problems.report(message, *option.name_span, help=f"remove it; {instead}")


def _report_misplaced(cx: TreeBuilder, name: Node, target: str) -> None:
    """Report a decorator that is unknown, or that does not apply to `target`."""
    word = cx.word(name.start)
    if word in DECORATED:
        help_ = f"`@{word}` must be followed by {DECORATED[word]}"
        target = "this function" if (word, target) == ("index", "a function") else target
        cx.problem(name, f"`@{word}` is not allowed on {target}", help=help_)
    else:
        *others, last = (f"`@{decorator}`" for decorator in DECORATORS)
        help_ = f"the decorators are {', '.join(others)} and {last}"
        cx.problem(name, f"unknown decorator `@{word}`", help=help_)
