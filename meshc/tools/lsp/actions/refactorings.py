"""General refactorings."""

from collections.abc import Iterator

from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.walk import children, descendants
from meshc.tools.ide.symbol_info import signatures
from meshc.tools.ide.symbols import Symbol
from meshc.tools.lsp.actions.actor_to_service import to_service
from meshc.tools.lsp.actions.code_action import (
    EXTRACT,
    INLINE,
    REWRITE,
    CodeAction,
    Edit,
    indent_at,
)
from meshc.tools.lsp.actions.nodes import nodes_at
from meshc.tools.lsp.actions.quick_fixes import whole_lines, written_type
from meshc.tools.lsp.actions.state_field import add_state_field
from meshc.tools.lsp.projects import View
from meshc.types.declarations.services import client_name
from meshc.types.environment.refs import ClientRef, MethodRef
from meshc.types.terms.term import TFun, monotype


def rewriting(view: View, span: Span) -> Iterator[CodeAction]:
    """Yield the refactorings that apply at a position or selection."""
    nodes = nodes_at(view.analysis, span)
    for rule in (
        _write_types,
        _to_pipe,
        _from_pipe,
        _to_interpolation,
        _inline,
        _add_timeout,
        _supervise,
        to_service,
        add_state_field,
    ):
        yield from rule(view, span, nodes)
    if span.end > span.start:
        yield from _extract(view, span)


# ---------------------------------------------------------------- types


def _write_types(view: View, span: Span, nodes: list[tree.Node]) -> Iterator[CodeAction]:
    functions = [i for i in view.analysis.module.tree.items if isinstance(i, tree.FunctionDef)]
    selected = next(
        (f for f in functions if f.name_span.start <= span.start <= f.name_span.end), None
    )
    if selected is None:
        return
    edits = _types_of(view, selected)
    if edits:
        yield CodeAction("Add type annotations", REWRITE, edits)
    everywhere = [edit for function in functions for edit in _types_of(view, function)]
    if len(everywhere) > len(edits):
        yield CodeAction("Add type annotations to all functions", REWRITE, everywhere)


def _types_of(view: View, node: tree.FunctionDef) -> list[Edit]:
    """Return edits that annotate a function with its inferred parameter and result types."""
    functions = view.analysis.typed.interface.functions.get(node.name)
    overload = functions.overloads.get(len(node.clause.params)) if functions is not None else None
    if overload is None or overload.clauses != (node,) or node.name == "main":
        return []
    type_ = overload.type
    pruned = monotype(type_)
    if not isinstance(pruned, TFun):
        return []
    edits: list[Edit] = []
    for param, param_type in zip(node.clause.params, pruned.params, strict=True):
        text = written_type(param_type)
        if param.annotation is None and text is not None and isinstance(param.pattern, tree.PName):
            edits.append((Span(param.span.end, param.span.end), f" :: {text}"))
    result = written_type(pruned.result)
    if node.result is None and result is not None:
        words = view.analysis.names.words
        at = node.clause.params[-1].span.end if node.clause.params else node.name_span.end
        closing = words.find(")", at, node.clause.body.span.start)
        place = closing.end if closing is not None else node.name_span.end
        edits.append((Span(place, place), f" -> {result}"))
    return edits


# ---------------------------------------------------------------- pipes and strings


def _to_pipe(view: View, span: Span, nodes: list[tree.Node]) -> Iterator[CodeAction]:
    """Offer to convert `h(g(x), 1)` to `x |> g() |> h(1)`."""
    call = next((n for n in nodes if isinstance(n, tree.Call)), None)
    if call is None or not call.args or call.trailing or call.keywords:
        return
    if isinstance(view.analysis.typed.refs.get(call.callee), MethodRef):
        return
    text = view.text
    steps: list[str] = []
    inner: tree.Expr = call
    while isinstance(inner, tree.Call) and inner.args and not inner.trailing and not inner.keywords:
        callee = text[slice(*inner.callee.span)]
        rest = ", ".join(text[slice(*arg.span)] for arg in inner.args[1:])
        steps.append(f"{callee}({rest})")
        inner = inner.args[0]
    piped = " |> ".join([text[slice(*inner.span)], *reversed(steps)])
    yield CodeAction("Convert to a pipe", REWRITE, [(call.span, piped)])


def _from_pipe(view: View, span: Span, nodes: list[tree.Node]) -> Iterator[CodeAction]:
    """Offer to convert `x |> h(1)` to `h(x, 1)`."""
    pipes = [n for n in nodes if isinstance(n, tree.Pipe)]
    if pipes and pipes[-1].slot == 1:
        text = _pipe_as_call(view.text, pipes[-1])
        if text is not None:
            yield CodeAction("Convert to calls", REWRITE, [(pipes[-1].span, text)])


def _pipe_as_call(text: str, node: tree.Expr) -> str | None:
    if not isinstance(node, tree.Pipe):
        return text[slice(*node.span)]
    first = _pipe_as_call(text, node.left)
    if first is None or node.slot != 1:
        return None
    if isinstance(node.right, tree.Call):
        if node.right.trailing or node.right.keywords:
            return None
        args = [first, *(text[slice(*arg.span)] for arg in node.right.args)]
        return f"{text[slice(*node.right.callee.span)]}({', '.join(args)})"
    return f"{text[slice(*node.right.span)]}({first})"


def _to_interpolation(view: View, span: Span, nodes: list[tree.Node]) -> Iterator[CodeAction]:
    """Offer to convert `"n = " <> n.to_string()` to `"n = ${n}"`."""
    joins = [n for n in nodes if isinstance(n, tree.Binary) and n.op == "<>"]
    if not joins:
        return
    parts = _concat_operands(joins[-1])
    if not any(isinstance(part, tree.String) for part in parts):
        return
    texts = []
    for part in parts:
        source_text = view.text[slice(*part.span)]
        if isinstance(part, tree.String | tree.Interpolation):
            if source_text.startswith('"""') or not source_text.startswith('"'):
                return
            texts.append(source_text[1:-1])
            continue
        if (
            isinstance(part, tree.Call)
            and isinstance(part.callee, tree.Field)
            and part.callee.name == "to_string"
            and not part.args
        ):
            source_text = view.text[slice(*part.callee.object.span)]
        texts.append(f"${{{source_text}}}")
    yield CodeAction("Convert to interpolation", REWRITE, [(joins[-1].span, f'"{"".join(texts)}"')])


def _concat_operands(node: tree.Expr) -> list[tree.Expr]:
    if isinstance(node, tree.Binary) and node.op == "<>":
        return [*_concat_operands(node.left), *_concat_operands(node.right)]
    return [node]


# ---------------------------------------------------------------- variables and functions


_NEEDS_PARENTHESES = tree.Binary | tree.Pipe | tree.Unary | tree.Branching | tree.Return


def _inline(view: View, span: Span, nodes: list[tree.Node]) -> Iterator[CodeAction]:
    """Offer to inline a variable whose only use is in the next statement."""
    name = view.analysis.names.at(span.start)
    if name is None or name.symbol.kind != "variable":
        return
    places = [n for n in view.analysis.names.occurrences if n.symbol == name.symbol]
    uses = [n for n in places if n.role == "use"]
    if len(uses) != 1 or len(places) != 2:
        return
    for block in (n for n in nodes_at(view.analysis, places[0].span) if isinstance(n, tree.Block)):
        for at, statement in enumerate(block.statements[:-1]):
            if not isinstance(statement, tree.Let) or statement.pattern.span != places[0].span:
                continue
            following = block.statements[at + 1]
            use = uses[0].span
            if not following.span.start <= use.start < following.span.end:
                return
            if _runs_before(following, use):
                return
            value = view.text[slice(*statement.value.span)]
            if isinstance(statement.value, _NEEDS_PARENTHESES):
                value = f"({value})"
            value = view.analysis.names.replacement(uses[0], value)
            let_span = Span(statement.span.start, following.span.start)
            yield CodeAction(f"Inline `{name.symbol.name}`", INLINE, [(let_span, ""), (use, value)])
            return


def _runs_before(statement: tree.Statement, use: Span) -> bool:
    """Return whether inlining at `use` could reorder, delay or repeat side effects.

    That is so if a call or a `return` precedes the use, or if a closure or a loop contains it.
    """
    for node in descendants(statement):
        if (
            isinstance(node, tree.Closure | tree.Loop)
            and node.span.start <= use.start < node.span.end
        ):
            return True
        if (
            isinstance(node, tree.Call | tree.Effectful | tree.Return)
            and not isinstance(node, tree.SelfPid)
            and node.span.end <= use.start
        ):
            return True
    return False


def _extract(view: View, span: Span) -> Iterator[CodeAction]:
    """Offer to extract the selected expression into a variable or a function."""
    text = view.text
    start = span.start + len(text[slice(*span)]) - len(text[slice(*span)].lstrip())
    end = span.end - (len(text[slice(*span)]) - len(text[slice(*span)].rstrip()))
    node = next(
        (n for n in nodes_at(view.analysis, Span(start, end)) if n.span == (start, end)), None
    )
    expressions: tuple[type, ...] = tree.Expr.__args__
    if node is None or not isinstance(node, expressions) or _has_return(node):
        return
    around = nodes_at(view.analysis, node.span)
    block = next((n for n in around if isinstance(n, tree.Block) and n is not node), None)
    statement = (
        next((s for s in block.statements if s.span.start <= start and end <= s.span.end), None)
        if block is not None
        else None
    )
    if statement is None:
        return
    names = view.analysis.names
    name = next(n for n in ("value", "found", "result", "extracted") if n not in names.local(start))
    indent = indent_at(text, statement.span.start)
    source_text = text[start:end]
    if text[text.rfind("\n", 0, statement.span.start) + 1 : statement.span.start].strip() == "":
        before = Span(statement.span.start, statement.span.start)
        edits = [(before, f"let {name} = {source_text}\n{indent}"), (Span(start, end), name)]
        yield CodeAction("Extract variable", EXTRACT, edits)
    item = around[-1]
    needed = _free_locals(view, Span(start, end))
    typed = view.analysis.typed.types
    params = []
    for symbol, use in needed.items():
        type_ = written_type(typed.get(use)) if use is not None else None
        params.append(f"{symbol.name} :: {type_}" if type_ else symbol.name)
    result = written_type(typed.get(node))
    arrow = f" -> {result}" if result is not None else ""
    taken = view.analysis.typed.interface.functions
    function = next(n for n in ("extracted", "extracted_value", "extracted_part") if n not in taken)
    definition = f"\n\nfn {function}({', '.join(params)}){arrow} do\n  {source_text}\nend"
    call = f"{function}({', '.join(symbol.name for symbol in needed)})"
    edits = [(Span(start, end), call), (Span(item.span.end, item.span.end), definition)]
    yield CodeAction("Extract function", EXTRACT, edits)


def _has_return(node: tree.Node) -> bool:
    """Return whether `node` has a `return` whose effect depends on where `node` is."""
    if isinstance(node, tree.Closure | tree.FunctionDef):
        return False
    return isinstance(node, tree.Return) or any(map(_has_return, children(node)))


def _free_locals(view: View, span: Span) -> dict[Symbol, tree.Node | None]:
    """Return the free local variables of an expression, in order of first use."""
    free_locals: dict[Symbol, tree.Node | None] = {}
    for name in view.analysis.names.occurrences:
        symbol = name.symbol
        inside = span.start <= name.span.start < span.end
        if inside and symbol.is_local and not span.start <= symbol.place < span.end:
            free_locals.setdefault(symbol, name.node)
    return free_locals


# ---------------------------------------------------------------- actors


def _add_timeout(view: View, span: Span, nodes: list[tree.Node]) -> Iterator[CodeAction]:
    """Offer to add an `after` clause to a `receive` without a timeout."""
    receive = next((n for n in nodes if isinstance(n, tree.Receive)), None)
    if receive is None or receive.timeout is not None or not receive.arms:
        return
    last = receive.arms[-1]
    indent = indent_at(view.text, receive.arms[0].span.start)
    if "\n" not in view.text[receive.span.start : last.span.start]:
        return
    actor = next((n for n in nodes if isinstance(n, tree.ActorDef)), None)
    again = 'panic("receive timed out")'
    if actor is not None and signatures(
        view.analysis, Symbol("actor", view.analysis.scope.name, actor.name)
    ):
        names = [p.pattern.name for p in actor.params if isinstance(p.pattern, tree.PName)]
        again = f"{actor.name}({', '.join(names)})"
    edit = (Span(last.span.end, last.span.end), f"\n{indent}after 5000 -> {again}")
    yield CodeAction("Add a timeout", REWRITE, [edit])


def _supervise(view: View, span: Span, nodes: list[tree.Node]) -> Iterator[CodeAction]:
    """Offer to move a statement that starts a process into a supervisor of the same module."""
    starting = next((n for n in nodes if isinstance(n, tree.Spawn | tree.Call)), None)
    supervisors = view.analysis.typed.supervisors
    if starting is None or not supervisors:
        return
    name = _started_name(view, starting)
    block = next((n for n in nodes if isinstance(n, tree.Block)), None)
    if name is None or block is None or starting not in block.statements[:-1]:
        return
    text = view.text
    for supervisor in supervisors:
        end = supervisor.span.end - len("end")
        taken = {child.name for child in supervisor.children}
        child = next(n for n in (name, *(f"{name}{at}" for at in range(2, 99))) if n not in taken)
        child_spec = (
            f"  child {child} do\n    start: fn -> {text[slice(*starting.span)]} end\n"
            "    restart: permanent\n  end\n"
        )
        statement_span = whole_lines(text, starting.span)
        yield CodeAction(
            f"Supervise in `{supervisor.name}`",
            REWRITE,
            [(statement_span, ""), (Span(end, end), child_spec)],
        )


def _started_name(view: View, node: tree.Spawn | tree.Call) -> str | None:
    """Return a child name for the actor or service that `node` starts, or None."""
    if isinstance(node, tree.Spawn):
        return node.target.name if isinstance(node.target, tree.Name) else None
    ref = view.analysis.typed.refs.get(node.callee)
    if isinstance(ref, ClientRef) and ref.name == "start":
        service = view.analysis.meanings.modules[ref.module].services[ref.service]
        return client_name(ref.service) if service.definition.has_start else None
    return None
