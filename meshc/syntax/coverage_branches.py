"""Where the way of a program parts: the arms of `case`, `receive` and `if`, and the clauses of
functions.

Python's line table cannot tell two arms of one line apart, nor a guard or a definition from the
body behind it. So code that is to be measured has an entry of its own in the table for each arm,
with a line number behind the end of the file.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from meshc.source import Source, Span
from meshc.syntax import tree
from meshc.syntax.walk import children


@dataclass(frozen=True, slots=True)
class Branch:
    """One way to go on from line `head`, beginning on `line`; for the body of a function with one
    clause there is no head, but 0. `message` is the pattern of an arm of `receive`, with its guard,
    and `owner` the name of what receives; both are empty for others. `start` is where the block of
    the arm is in the tree; where an `if` has no `else`, its end."""

    head: int
    line: int
    start: Span
    message: str = ""
    owner: str = ""


def branches(source: Source, module: tree.Module) -> list[Branch]:
    """All branches of a module, in the order of their places."""
    found = {branch.start: branch for branch in _below(source, module, "")}
    return sorted(found.values(), key=lambda branch: branch.start)


def entries(source: Source, module: tree.Module) -> dict[Span, int]:
    """The number that each branch has in the line table of code that is measured."""
    first = len(source.line_starts()) + 1
    return {branch.start: first + n for n, branch in enumerate(branches(source, module))}


def _below(source: Source, node: tree.Node, owner: str) -> Iterator[Branch]:
    def line(offset: int) -> int:
        return source.position(offset)[0]

    head = line(node.span.start)
    if isinstance(node, tree.ActorDef | tree.FunctionDef | tree.ServiceDef):
        owner = node.name
    if isinstance(node, tree.If):
        yield Branch(head, line(node.then.span.start), node.then.span)
        if node.orelse is not None:
            yield Branch(head, line(node.orelse.span.start), node.orelse.span)
        else:
            end = node.span.end
            yield Branch(head, line(end), Span(end, end))
    elif isinstance(node, tree.Case):
        for arm in node.arms:
            yield Branch(head, line(arm.body.span.start), arm.body.span)
    elif isinstance(node, tree.Receive | tree.Messages):
        for arm in node.arms:
            end = (arm.guard or arm.pattern).span.end
            message = " ".join(source.text[arm.pattern.span.start : end].split())
            yield Branch(head, line(arm.body.span.start), arm.body.span, message, owner)
        if isinstance(node, tree.Receive) and node.after_body is not None:
            span = node.after_body.span
            assert node.timeout is not None
            ms = source.text[node.timeout.span.start : node.timeout.span.end]
            yield Branch(head, line(span.start), span, f"after {ms}", owner)
    yield from _clauses(source, node)
    for child in children(node):
        yield from _below(source, child, owner)


def _clauses(source: Source, node: tree.Node) -> Iterator[Branch]:
    """The clauses of the functions that are defined directly below a node."""
    named: dict[tuple[str, int], list[tree.Clause]] = {}
    for child in children(node):
        if isinstance(child, tree.FunctionDef):
            key = child.name, len(child.clause.params)
            named.setdefault(key, []).append(child.clause)
    groups = [*named.values()]
    if isinstance(node, tree.Closure):
        groups.append(list(node.clauses))
    for clauses in groups:
        head = source.position(clauses[0].span.start)[0] if len(clauses) > 1 else 0
        if head or not isinstance(node, tree.Closure):
            for clause in clauses:
                span = clause.body.span
                yield Branch(head, source.position(span.start)[0], span)
