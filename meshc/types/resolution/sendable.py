"""What goes to another process: no iterator, and no object of Python's unless its type is `:shared`
(E0014).

An iterator is a cursor that moves, so two processes that hold it would pull from one source,
at once even. Where the type of a message is not known, because it is a parameter, the running
program looks at the message (`meshrt.process.core.sendable`). An object of Python's belongs to the
thread of its process, and whoever has it may change it.

Functions, compiled patterns and handles belong to the program that made them, so that they may go
to another process, but not to another node. What a type does not show, such as what stands for a
type parameter, is found out when a value is sent.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context
from meshc.types.declarations.call_graph import mentions
from meshc.types.environment.declarations import AliasInfo, StructInfo, SumInfo, TypeInfo
from meshc.types.environment.global_env import GlobalEnv
from meshc.types.environment.scopes import Env
from meshc.types.terms.print import show
from meshc.types.terms.term import GENERIC, TCon, TFun, TVar, Type, children, prune, substitute
from meshrt.library_types import LIBRARY_TYPES


def note_sent(cx: Context, span: Span, type_: Type, node: tree.Send | None = None) -> None:
    """Something of `type_` goes to another process; `node` sends it, if it is a `send`. When all
    types are known, report an iterator or an object of Python's in it, and note whether the message
    has to be looked at when it is sent."""

    def check() -> None:
        for found, code in _python_objects(cx.world, type_):
            if code is None or not _is_shared(code):
                cx.error(
                    "E0014",
                    "a Python object cannot be sent to another process",
                    span,
                    label=f"there is a {show(found)} in this value",
                    helps=[
                        "send what is in it; or, if several processes may use such an object, "
                        'declare its type with `:shared`: `@python("…", :shared) type …`'
                    ],
                )
                return
            if node is not None:
                cx.typed.near_sends[node] = code.text.strip().rpartition(".")[2]
        holds, is_open = _holds_iterator(cx.world, type_)
        if holds:
            cx.error(
                "E0014",
                "an iterator cannot be sent to another process",
                span,
                label=f"there is an iterator in this value of type {show(type_)}",
                helps=["send a list: `List.collect(iterator)`"],
            )
        elif is_open and node is not None:
            cx.typed.open_sends.add(node)

    cx.deferred.append(check)


def note_captured(cx: Context, env: Env, expression: tree.Expr | None) -> None:
    """An expression stands for what another process runs. A function that is written there takes
    along what it mentions: report objects of Python's among these."""
    if not isinstance(expression, tree.Closure):
        return
    mentioned = {name: env.lookup(name) for name, _ in mentions([expression])}

    def check() -> None:
        for name, type_ in sorted(mentioned.items()):
            if isinstance(type_, Type) and holds_python_objects(cx.world, type_):
                cx.error(
                    "E0014",
                    "a Python object cannot be sent to another process",
                    expression.span,
                    label=f"this function takes `{name}` along, which is {show(type_)}",
                    helps=["make the object in the function, or give a service that has it"],
                )
                return

    cx.deferred.append(check)


def _holds_iterator(world: GlobalEnv, type_: Type) -> tuple[bool, bool]:
    """Whether values of a type hold an iterator, and whether they may for all that is known: a
    variant that has one need not be the one that is sent. What a function does with iterators
    is no matter."""
    is_open = False
    entered: set[tuple[str | None, str]] = set()
    # Types of parts, and whether every value has the part.
    stack = [(type_, True)]
    while stack:
        part, certain = stack.pop()
        part = prune(part)
        if isinstance(part, TVar):
            # Of any other variable there is no value.
            is_open = is_open or part.level == GENERIC
        elif isinstance(part, TCon):
            if part.module is None and part.name == "Iter":
                if certain:
                    return True, is_open
                is_open = True
            is_open = is_open or part.name == "Ptr"
            if part.name != "Pid":
                stack.extend((arg, certain) for arg in part.args)
            if part.module is not None and (part.module, part.name) not in entered:
                entered.add((part.module, part.name))
                info = world.type_of(part)
                certain = certain and isinstance(info, StructInfo)
                stack.extend((type_, certain) for type_ in _types_inside(info, part))
        elif not isinstance(part, TFun):
            stack.extend((child, certain) for child in children(part))
    return False, is_open


def _python_objects(world: GlobalEnv, type_: Type) -> Iterator[tuple[TCon, tree.PythonCode | None]]:
    """The types of objects of Python's that values of `type_` may hold, with what declares them.
    What a function does with such objects is no matter, nor what a process takes."""
    entered: set[tuple[str | None, str]] = set()
    stack = [type_]
    while stack:
        part = prune(stack.pop())
        if isinstance(part, TFun) or (isinstance(part, TCon) and part.name == "Pid"):
            continue
        stack.extend(children(part))
        if isinstance(part, TCon) and (part.module, part.name) not in entered:
            entered.add((part.module, part.name))
            info = world.type_of(part)
            code = info.python if isinstance(info, SumInfo) else None
            if part.name == "Python" or code is not None:
                yield part, code
            stack.extend(_types_inside(info, part))


def _is_shared(code: tree.PythonCode | None) -> bool:
    return code is not None and "shared" in code.options


def holds_python_objects(world: GlobalEnv, type_: Type) -> bool:
    """Whether values of `type_` may hold objects of Python's that belong to one process."""
    return any(not _is_shared(code) for _, code in _python_objects(world, type_))


def _types_inside(info: TypeInfo | None, con: TCon) -> Iterable[Type]:
    """The types of the fields, or of the payloads, of a project type."""
    if info is None or isinstance(info, AliasInfo):
        return ()
    if isinstance(info, StructInfo):
        types = list(info.fields.values())
    else:
        types = [type_ for variant in info.variants.values() for type_ in variant.payload]
    mapping: dict[TVar, Type] = dict(zip(info.variables, con.args, strict=False))
    return [substitute(type_, mapping) for type_ in types]


# ---------------------------------------------------------------- to another node


def what_cannot_be_sent(world: GlobalEnv, type_: Type) -> str | None:
    """What the values of a type have inside that cannot be sent; None if nothing is known. The
    messages that a `Pid` takes are no part of it, and a sum type of the program may have other
    variants."""
    seen: set[tuple[str | None, str]] = set()
    stack = [type_]
    while stack:
        at = prune(stack.pop())
        if isinstance(at, TFun):
            return "a function"
        if isinstance(at, TVar) or (isinstance(at, TCon) and at.name == "Pid"):
            continue
        if isinstance(at, TCon) and at.module is None:
            known = LIBRARY_TYPES.get(at.name)
            if known is not None and known.unsendable:
                return known.unsendable
        if isinstance(at, TCon) and at.module is not None and (at.module, at.name) not in seen:
            seen.add((at.module, at.name))
            struct = world.struct(at)
            if struct is not None:
                stack += struct.fields.values()
            info = world.type_of(at)
            if isinstance(info, SumInfo) and info.python is not None:
                return "a Python object"
        stack += children(at)
    return None
