"""Refactoring that adds a field to a service's state, and updates `init` and every handler."""

from collections.abc import Iterator

from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.walk import preorder
from meshc.tools.lsp.actions.code_action import REWRITE, CodeAction, Edit, indent_at
from meshc.tools.lsp.actions.nodes import results
from meshc.tools.lsp.actions.quick_fixes import written_type
from meshc.tools.lsp.projects import View
from meshc.types.terms.term import TCon, prune

_NEW = "added"
_STATE = "state"


def add_state_field(view: View, span: Span, nodes: list[tree.Node]) -> Iterator[CodeAction]:
    """Offer to add the field `added :: Int`, initially 0. A non-struct state becomes a struct."""
    service = next((n for n in nodes if isinstance(n, tree.ServiceDef)), None)
    if service is None or not _is_about_state(service, span):
        return
    values = [value for init in _initializers(service) for value in results(init.clause.body)]
    type_ = view.analysis.typed.types.get(values[0]) if values else None
    if type_ is None:
        return
    head = prune(type_)
    structs = (i for i in view.analysis.module.tree.items if isinstance(i, tree.StructDef))
    name = head.name if isinstance(head, TCon) and head.module == view.analysis.typed.name else ""
    struct = next((s for s in structs if s.name == name), None)
    if struct is not None:
        edits = _more_fields(view, service, struct)
    elif not service.has_start:
        # A new state type would make the existing states unreadable.
        return
    else:
        edits = _as_struct(view, service, values, written_type(type_))
    if edits:
        yield CodeAction(f"Add a field to the state of `{service.name}`", REWRITE, sorted(edits))


def _is_about_state(service: tree.ServiceDef, span: Span) -> bool:
    """Return whether a span is at the service's name, at `init` or at a state parameter."""
    places = [init.name_span for init in _initializers(service)]
    places += [part.state.span for part in _parts(service) if part.state is not None]
    return span.start <= service.name_span.end or any(
        place.start <= span.start <= place.end for place in places
    )


def _initializers(service: tree.ServiceDef) -> list[tree.FunctionDef]:
    """Return the functions of a service that return the state."""
    return [function for function in service.functions if function.name != "view"]


def _parts(service: tree.ServiceDef) -> list[tree.Handler | tree.Messages | tree.Terminate]:
    """Return the parts of a service that receive the state."""
    messages = [service.messages] if service.messages is not None else []
    terminate = [service.terminate] if service.terminate and service.terminate.state else []
    return [*service.handlers, *messages, *terminate]


# ---------------------------------------------------------------- struct states


def _more_fields(view: View, service: tree.ServiceDef, struct: tree.StructDef) -> list[Edit]:
    """Return edits that add a field to a struct's definition and to all its literals."""
    if not struct.fields:
        return []
    taken = {field.name for field in struct.fields}
    name = next(n for n in (_NEW, *(f"{_NEW}{at}" for at in range(2, 99))) if n not in taken)
    last = struct.fields[-1].span
    indent = indent_at(view.text, last.start)
    # The states from earlier builds lack the field, so it needs a default.
    default = "" if service.has_start else " = 0"
    edits = [(Span(last.end, last.end), f"\n{indent}{name} :: Int{default}")]
    bodies = [(handler.state, handler.body) for handler in service.handlers]
    resume = (function.clause for function in service.functions if function.name == "resume")
    bodies += [(param.pattern, clause.body) for clause in resume for param in clause.params]
    states = {
        literal: pattern.name
        for pattern, body in bodies
        for literal in preorder(body)
        if isinstance(pattern, tree.PName | tree.PAs)
    }
    for node in preorder(*view.analysis.module.tree.items):
        if isinstance(node, tree.StructLiteral) and _is_called(node.name, struct.name):
            state = states.get(node)
            value = f"{state}.{name}" if state is not None else "0"
            at = node.fields[-1].span.end if node.fields else node.span.end - 1
            before = ", "
            if len(node.fields) > 1 and "\n" in view.text[node.fields[-2].span.end : at]:
                before = f",\n{indent_at(view.text, node.fields[-1].span.start)}"
            edits.append((Span(at, at), f"{before if node.fields else ''}{name}: {value}"))
    return edits


def _is_called(node: tree.Expr, name: str) -> bool:
    return isinstance(node, tree.Name) and node.name == name


# ---------------------------------------------------------------- other states


def _as_struct(
    view: View, service: tree.ServiceDef, values: list[tree.Node], type_: str | None
) -> list[Edit]:
    """Return edits that wrap the old state and the new field in a new struct."""
    parts = _parts(service)
    if type_ is None or not all(isinstance(p.state, tree.PName | tree.PWildcard) for p in parts):
        return []
    named = [name for name in map(_state_name, parts) if name not in ("_", _STATE)]
    field_name = named[0] if named else "value"
    struct = f"{service.name}State"
    start = _beginning(view.text, service.span.start)
    definition = f"struct {struct} do\n  {field_name} :: {type_}\n  {_NEW} :: Int\nend\n\n"
    edits: list[Edit] = [(Span(start, start), definition)]
    for value in values:
        edits += _around(value, f"{struct} {{ {field_name}: ", f", {_NEW}: 0 }}")
    for init in service.functions:
        if init.result is not None:
            edits.append((init.result.span, struct))
    for part in parts:
        assert part.state is not None
        old_name = _state_name(part)
        if old_name != _STATE:
            edits.append((part.state.span, _STATE))
        bodies = [part.body] if isinstance(part, tree.Handler) else []
        if isinstance(part, tree.Messages):
            bodies = [arm.body for arm in part.arms]
        unchanged_spans: set[Span] = set()
        for value in (value for body in bodies for value in results(body)):
            if isinstance(part, tree.Handler) and part.kind == "call" and part.reply is None:
                if not isinstance(value, tree.Tuple) or len(value.items) != 2:
                    return []
                value = value.items[0]
            if isinstance(value, tree.Name) and value.name == old_name:
                unchanged_spans.add(value.span)
                edits += [(value.span, _STATE)] if old_name != _STATE else []
            else:
                edits += _around(value, f"%{{{_STATE} | {field_name}: ", "}")
        for name in view.analysis.names.occurrences:
            is_state = name.symbol.place == part.state.span.start and name.role == "use"
            if is_state and name.span not in unchanged_spans:
                edits.append(
                    (name.span, view.analysis.names.replacement(name, f"{_STATE}.{field_name}"))
                )
    return edits


def _state_name(part: tree.Handler | tree.Messages | tree.Terminate) -> str:
    return part.state.name if isinstance(part.state, tree.PName) else "_"


def _around(node: tree.Node, before: str, after: str) -> list[Edit]:
    start, end = node.span
    return [(Span(start, start), before), (Span(end, end), after)]


def _beginning(text: str, offset: int) -> int:
    """Return the offset at which a definition starts, including its leading comment."""
    start = text.rfind("\n", 0, offset) + 1
    while start:
        above = text.rfind("\n", 0, start - 1) + 1
        if not text[above:start].lstrip().startswith("#"):
            break
        start = above
    return start
