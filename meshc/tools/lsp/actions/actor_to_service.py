"""Refactoring that converts an actor to a service."""

from collections.abc import Iterator
from itertools import pairwise

from meshc.discovery import pascal_case
from meshc.source import Source, Span
from meshc.syntax import tree
from meshc.syntax.branching import branch_blocks
from meshc.syntax.walk import preorder
from meshc.tools.formatter import format_source
from meshc.tools.ide.symbols import Symbol
from meshc.tools.lsp.actions.code_action import REWRITE, CodeAction, Edit, apply_edits, indent_at
from meshc.tools.lsp.actions.quick_fixes import whole_lines, written_type
from meshc.tools.lsp.projects import View
from meshc.types.declarations.services import client_name


def to_service(view: View, span: Span, nodes: list[tree.Node]) -> Iterator[CodeAction]:
    """Offer to convert an actor whose body is a single `receive` to a service.

    Each `send` to the actor becomes a call or a cast.
    """
    actor = next((n for n in nodes if isinstance(n, tree.ActorDef)), None)
    if actor is None or span.start > actor.name_span.end:
        return
    edits = _Conversion(view, actor).edits()
    if edits is not None:
        yield CodeAction(f"Convert `{actor.name}` to a service", REWRITE, edits)


class _NotPossible(Exception):
    """The actor uses a construct that cannot be converted automatically."""


class _Conversion:
    """The conversion of one actor and of its uses in the same file."""

    def __init__(self, view: View, actor: tree.ActorDef) -> None:
        self.view = view
        self.text = view.text
        self.actor = actor
        self.name = pascal_case(actor.name)
        self.handlers: dict[Symbol, _Handler] = {}

    def edits(self) -> list[Edit] | None:
        """Return the edits to the file, or None if the actor cannot be converted."""
        try:
            service = self._service()
            edits = self._uses()
        except _NotPossible:
            return None
        service_text = format_source(Source("service.mpl", service))
        if service_text is None:
            return None
        edits = [*edits, *self._message_type(edits), (self.actor.span, service_text.rstrip("\n"))]
        edits.sort()
        is_disjoint = all(span.end <= other.start for (span, _), (other, _) in pairwise(edits))
        return edits if is_disjoint else None

    def source_text(self, node: tree.Node) -> str:
        return self.text[slice(*node.span)]

    # ------------------------------------------------------------ the definition

    def _service(self) -> str:
        statements = self.actor.body.statements
        receive = statements[0] if len(statements) == 1 else None
        if not isinstance(receive, tree.Receive) or receive.timeout or self.actor.terminate:
            raise _NotPossible
        names = [p.pattern.name for p in self.actor.params if isinstance(p.pattern, tree.PName)]
        if len(names) != len(self.actor.params) or self.actor.type_params:
            raise _NotPossible
        params = ", ".join(map(self.source_text, self.actor.params))
        parts = [f"fn init({params}) do\n{_tuple(names)}\nend"]
        end = self.text.index("do", receive.span.start) + len("do")
        if "#" in self.text[self.actor.name_span.end : end]:
            raise _NotPossible
        for arm in receive.arms:
            handler = _Handler(self, arm, names)
            self.handlers[handler.symbol] = handler
            comments = self.text[end : arm.span.start].strip()
            parts.append(f"{comments}\n{handler.text()}" if comments else handler.text())
            end = arm.span.end
        members = "\n\n".join([*parts, self.text[end : receive.span.end - len("end")].strip()])
        return f"service {self.name} do\n{members}\nend\n"

    # ------------------------------------------------------------ the call sites

    def _uses(self) -> list[Edit]:
        """Return the edits for each `spawn` of the actor and each `send` to it."""
        names = self.view.analysis.names.occurrences
        module = self.view.analysis.scope.name
        actor_symbol = Symbol("actor", module, self.actor.name)
        outside = [n for n in names if not _within(n.span, self.actor.span)]
        open_ = {n.span for n in outside if n.symbol == actor_symbol}
        open_ |= {n.span for n in outside if n.symbol in self.handlers and n.role != "definition"}
        edits: list[Edit] = []
        for node in preorder(*self.view.analysis.module.tree.items):
            if isinstance(node, tree.Spawn) and node.target.span in open_:
                open_.discard(node.target.span)
                args = ", ".join(map(self.source_text, node.args))
                edits.append((node.span, f"{self.name}.start({args})"))
            elif isinstance(node, tree.Block):
                for at, statement in enumerate(node.statements):
                    following = node.statements[at + 1 : at + 2]
                    edits += self._rewrite_send(statement, following, open_)
        if open_:
            raise _NotPossible
        return edits

    def _rewrite_send(
        self, statement: tree.Statement, following: tuple[tree.Statement, ...], open_: set[Span]
    ) -> Iterator[Edit]:
        if not isinstance(statement, tree.Send) or len(statement.args) != 2:
            return
        pid, message = statement.args
        name = message.callee if isinstance(message, tree.Call) else message
        occurrence = self.view.analysis.names.at(name.span.end)
        handler = self.handlers.get(occurrence.symbol) if occurrence is not None else None
        if occurrence is None or handler is None or occurrence.span not in open_:
            return
        open_.discard(occurrence.span)
        args = list(message.args) if isinstance(message, tree.Call) else []
        if handler.reply_index is None:
            yield statement.span, handler.call(pid, args)
            return
        receive = following[0] if following else None
        reply_to = args.pop(handler.reply_index)
        if (
            not isinstance(reply_to, tree.SelfPid)
            or not isinstance(receive, tree.Receive)
            or receive.timeout is not None
        ):
            raise _NotPossible
        call = handler.call(pid, args)
        arm = receive.arms[0]
        body = arm.body.statements
        body_text = self.text[slice(*_statements(arm.body))]
        refs = self.view.analysis.typed.refs
        is_named = isinstance(arm.pattern, tree.PName) and arm.pattern not in refs
        if len(receive.arms) == 1 and is_named and len(body) == 1 and "\n" not in body_text:
            indent = indent_at(self.text, statement.span.start)
            name_ = self.source_text(arm.pattern)
            rest = call if body_text == name_ else f"let {name_} = {call}\n{indent}{body_text}"
            yield Span(statement.span.start, receive.span.end), rest
        else:
            head = Span(statement.span.start, receive.span.start + len("receive"))
            yield head, f"case {call}"

    def _message_type(self, edits: list[Edit]) -> Iterator[Edit]:
        """Yield an edit that deletes the message type if it has no remaining uses."""
        replaced_spans = [self.actor.span, *(span for span, _ in edits)]
        for item in self.view.analysis.module.tree.items:
            if not isinstance(item, tree.SumDef) or item.public or item.doc:
                continue
            owned = {s for s in self.handlers if s.owner == item.name}
            if len(owned) != len(item.variants):
                continue
            type_ = Symbol("sum", self.view.analysis.scope.name, item.name)
            if not any(
                name.symbol in {type_, *owned}
                and not any(_within(name.span, span) for span in (*replaced_spans, item.span))
                for name in self.view.analysis.names.occurrences
            ):
                start, end = whole_lines(self.text, item.span)
                while self.text[end : end + 1] == "\n":
                    end += 1
                yield Span(start, end), ""


class _Handler:
    """The service handler generated from one `receive` arm.

    `reply_index` is the position of the reply pid among the message's arguments, or None for a
    cast.
    """

    def __init__(self, conversion: _Conversion, arm: tree.Arm, state: list[str]) -> None:
        self.conversion = conversion
        self.arm = arm
        self.state = state
        self.reply_index: int | None = None
        pattern = arm.pattern
        if arm.guard is not None or not isinstance(pattern, tree.PConstructor | tree.PName):
            raise _NotPossible
        analysis = conversion.view.analysis
        occurrence = analysis.names.at(pattern.span.start + len(pattern.name))
        if (
            occurrence is None
            or occurrence.symbol.kind != "variant"
            or occurrence.symbol in conversion.handlers
        ):
            raise _NotPossible
        self.symbol = occurrence.symbol
        self.args = list(pattern.args or ()) if isinstance(pattern, tree.PConstructor) else []
        bound = {n.name for n in preorder(*self.args) if isinstance(n, tree.PName)}
        if bound & set(state):
            raise _NotPossible
        self.reply_sends: set[tree.Send] = set()
        sends = [n for n in preorder(arm.body) if isinstance(n, tree.Send) and len(n.args) == 2]
        for at, arg in enumerate(self.args):
            uses = {
                n.span
                for n in analysis.names.occurrences
                if n.symbol.place == arg.span.start and n.role == "use"
            }
            replies = {n for n in sends if n.args[0].span in uses}
            if replies and len(replies) == len(uses):
                self.reply_index, self.reply_sends = at, replies
                break

    def call(self, pid: tree.Expr, args: list[tree.Expr]) -> str:
        """Return the source of a call to the handler's client function."""
        conversion = self.conversion
        listed = ", ".join(map(conversion.source_text, (pid, *args)))
        return f"{conversion.name}.{client_name(self.symbol.name)}({listed})"

    def text(self) -> str:
        """Return the source of the handler."""
        source_of = self.conversion.source_text
        typed = self.conversion.view.analysis.typed
        params = []
        for at, arg in enumerate(self.args):
            if at != self.reply_index:
                type_ = written_type(typed.types.get(arg))
                params.append(f"{source_of(arg)} :: {type_}" if type_ else source_of(arg))
        edits: list[Edit] = []
        left = set(self.reply_sends)
        self._finish(self.arm.body, None, edits, left)
        if left:
            raise _NotPossible
        kind, result = "cast", ""
        if self.reply_index is not None:
            kind = "call"
            first = min(self.reply_sends, key=lambda n: n.span)
            type_ = written_type(typed.types.get(first.args[1]))
            result = f" :: {type_}" if type_ else ""
        inside = _statements(self.arm.body)
        if "#" in self.conversion.text[self.arm.pattern.span.end : inside.start]:
            raise _NotPossible
        moved = [(Span(a - inside.start, b - inside.start), new) for (a, b), new in edits]
        body = apply_edits(self.conversion.text[slice(*inside)], moved)
        head = f"{kind} {self.symbol.name}({', '.join(params)}){result} do"
        if len(self.state) == 1:
            head += f" |{self.state[0]}|"
        elif self.state:
            head += f" |{_tuple(self.state)}|"
        return f"{head}\n{body}\nend"

    def _finish(
        self, block: tree.Block, reply: str | None, edits: list[Edit], left: set[tree.Send]
    ) -> None:
        """Rewrite a block to return the new state and any reply in place of the actor's tail
        call.
        """
        source_of = self.conversion.source_text
        if not block.statements:
            raise _NotPossible
        *before, last = block.statements
        for at, statement in enumerate(before):
            if not isinstance(statement, tree.Send) or statement not in left:
                continue
            if reply is not None:
                raise _NotPossible
            left.discard(statement)
            if at == len(before) - 1 and isinstance(last, tree.Call):
                reply = source_of(statement.args[1])
                edits.append((Span(statement.span.start, last.span.start), ""))
            else:
                reply = "reply"
                edits.append((statement.span, f"let reply = {source_of(statement.args[1])}"))
        if isinstance(last, tree.Branching) and not isinstance(last, tree.Receive):
            for branch in branch_blocks(last):
                if branch is None:
                    raise _NotPossible
                self._finish(branch, reply, edits, left)
        elif (
            isinstance(last, tree.Call)
            and isinstance(last.callee, tree.Name)
            and last.callee.name == self.conversion.actor.name
            and (reply is None) == (self.reply_index is None)
        ):
            state = _tuple([source_of(arg) for arg in last.args])
            edits.append((last.span, state if reply is None else f"({state}, {reply})"))
        else:
            raise _NotPossible


def _statements(block: tree.Block) -> Span:
    """Return the span of a block's statements, excluding `do` and `end`."""
    if not block.statements:
        raise _NotPossible
    return Span(block.statements[0].span.start, block.statements[-1].span.end)


def _tuple(parts: list[str]) -> str:
    return parts[0] if len(parts) == 1 else f"({', '.join(parts)})"


def _within(inner: Span, outer: Span) -> bool:
    return outer[0] <= inner[0] and inner[1] <= outer[1]
