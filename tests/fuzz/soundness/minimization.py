"""Test case reduction on the AST (G. Misherghi and Z. Su, "HDD", ICSE 2006)."""

import re
from collections.abc import Iterator
from dataclasses import replace

from meshc.syntax import tree
from meshc.syntax.walk import children
from tests.fuzz.soundness.cases import Case
from tests.fuzz.soundness.mutations import Edit, apply, nodes_of
from tests.fuzz.soundness.oracles import examine
from tests.fuzz.soundness.values import VIOLATED


def minimize(case: Case, signature: str, attempts: int) -> Case:
    """Return a smaller input with the same signature, after at most `attempts` examinations."""
    if case.expected is not None:
        # The model knows only the output of the whole program.
        return case
    # Replacing an expression could make a law false, or a valid program invalid.
    only_removes = signature.startswith((VIOLATED, "valid program"))
    failed: set[tuple[str, str]] = set()
    while True:
        for start, end, text in _reductions(case.source, only_removes=only_removes):
            # A removal can succeed later, once the last use of a name is gone.
            uses = sum(map(case.source.count, re.findall(r"\w+", case.source[start:end])[:3]))
            key = (f"{uses} {case.source[start:end]}", text)
            if key in failed:
                continue
            if attempts == 0:
                return case
            attempts -= 1
            source = re.sub(r"\n\s*\n", "\n", apply(case.source, [(start, end, text)]))
            smaller = replace(case, source=source.lstrip())
            if examine(smaller).signature == signature:
                case = smaller
                break
            failed.add(key)
        else:
            return case


def _reductions(source: str, *, only_removes: bool) -> Iterator[Edit]:
    """Yield edits that shorten a program: removals from the end, then the other edits by gain."""
    nodes = nodes_of(source)
    parts = {part for node in nodes for part in children(node)}
    removable = [node for node in nodes if node not in parts or isinstance(node, tree.Arm)]
    for node in nodes:
        if isinstance(node, tree.Block) and len(node.statements) > 1:
            removable += node.statements[:-1] if only_removes else node.statements
        elif isinstance(node, tree.ServiceDef):
            removable += node.handlers
    for node in sorted(removable, key=lambda node: -node.span.end):
        yield (*node.span, "")
    if only_removes:
        return
    edits: list[Edit] = []
    for node in nodes:
        if isinstance(node, tree.Expr):
            inner = [p.body if isinstance(p, tree.Arm) else p for p in children(node)]
            texts = [source[part.span.start : part.span.end] for part in inner]
            edits += [(*node.span, text) for text in [*texts, "0", '""'] if inner]
    edits = [edit for edit in edits if len(edit[2]) < edit[1] - edit[0]]
    yield from sorted(edits, key=lambda edit: len(edit[2]) - (edit[1] - edit[0]))
