"""From parse nodes to definitions of processes: actors, services and supervisors."""

from __future__ import annotations

from typing import Any

from parsimonious.nodes import Node

from meshc.syntax.builder.testing import TestBuilder
from meshc.syntax.doc_comments import doc_before
from meshc.syntax.token_kinds import CODE
from meshc.syntax.tree import (
    ActorDef,
    ChildSpec,
    Expr,
    Handler,
    Int,
    Messages,
    Name,
    ServiceDef,
    SupervisorDef,
)

_NL = CODE["NL"]
_SUPERVISOR_SETTINGS: dict[str, tuple[str, tuple[type[Any], ...]]] = {
    "strategy": ("a name", (Name,)),
    "max_restarts": ("an integer", (Int,)),
    "max_seconds": ("an integer", (Int,)),
}
_CHILD_SETTINGS: dict[str, tuple[str, tuple[type[Any], ...]]] = {
    "start": ("an expression", ()),
    "restart": ("a name", (Name,)),
    "shutdown": ("an integer or a name", (Int, Name)),
}


class ProcessBuilder(TestBuilder):
    """Actors, services and supervisors."""

    def doc(self, n: Node) -> str | None:
        """The `##` lines directly above an item."""
        before = n.start - 1
        while before >= 0 and self.kinds[before] == _NL:
            before -= 1
        gap_start = self.ends[before] if before >= 0 else 0
        gap = self.text[gap_start : self.starts[n.start]]
        return doc_before(gap, after_token=before >= 0) if "##" in gap else None

    def on_actor(self, n: Node) -> ActorDef:
        _, name, params, _, lines, _ = n.children
        terminates = [line for line in lines.children if line.expr.name == "terminate"]
        self.at_most_one(terminates, "an actor has at most one `terminate`")
        body = [line for line in lines.children if line.expr.name != "terminate"]
        return ActorDef(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            self.plain_params(params, "an actor"),
            self.block_of(lines.start, body),
            self.on_do_block(terminates[0].children[1]) if terminates else None,
            self.doc(n),
        )

    def at_most_one(self, members: list[Node], message: str) -> None:
        for line in members[1:]:
            first = members[0].start
            self.problems.report(
                message,
                self.starts[line.start],
                self.ends[line.start],
                opener=(self.starts[first], self.ends[first], "the first one is here"),
            )

    def on_service(self, n: Node) -> ServiceDef:
        _, name, _, lines, _ = n.children
        messages = [line for line in lines.children if line.expr.name == "messages"]
        self.at_most_one(messages, "a service has at most one `receive`")
        return ServiceDef(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            tuple(self.walk(line) for line in lines.children if line.expr.name == "fn_def"),
            tuple(self.handler(line) for line in lines.children if line.expr.name == "handler"),
            self.messages(messages[0]) if messages else None,
            self.doc(n),
        )

    def messages(self, n: Node) -> Messages:
        _, _, state, arms, after, _ = n.children
        if after.children:
            self.problem_at(
                after.start,
                "the `receive` of a service has no `after`",
                help="a service always waits: let `Timer.send_after` send it a message",
            )
        bound = state.start + 1 if state.children else None
        return Messages(
            self.span(n),
            self.word(bound) if bound is not None else None,
            self.token_span(bound) if bound is not None else None,
            self.arms(arms),
        )

    def handler(self, n: Node) -> Handler:
        word, name, params, result, _, state, body, _ = n.children
        kind = self.word(word.start)
        if kind == "cast" and result.children:
            self.problem(
                result,
                "a `cast` handler has no result type",
                help="a cast is not answered; use `call` for a reply",
            )
        bound = state.start + 1 if state.children else None
        return Handler(
            self.span(n),
            kind,
            self.word(name.start),
            self.token_span(name.start),
            self.plain_params(params, "a handler"),
            self.optional(result),
            self.word(bound) if bound is not None else None,
            self.token_span(bound) if bound is not None else None,
            self.block(body),
        )

    # ------------------------------------------------------------ supervisors

    def on_supervisor(self, n: Node) -> SupervisorDef:
        public, _, name, _, lines, _ = n.children
        settings: dict[str, Any] = {}
        children = []
        for line in lines.children:
            if line.expr.name == "child":
                children.append(self.child(line))
            elif line.expr.name == "field":
                self.setting(line, settings, "supervisor", _SUPERVISOR_SETTINGS)
        return SupervisorDef(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            bool(public.children),
            settings.get("strategy"),
            settings.get("max_restarts"),
            settings.get("max_seconds"),
            tuple(children),
            self.doc(n),
        )

    def child(self, n: Node) -> ChildSpec:
        word, name, _, lines, _ = n.children
        if self.word(word.start) != "child":
            self.problem(
                word,
                f"unexpected `{self.word(word.start)}` in a supervisor",
                help="a supervisor has `strategy`, `max_restarts`, `max_seconds` and children",
            )
        settings: dict[str, Any] = {}
        for line in lines.children:
            if line.expr.name == "field":
                self.setting(line, settings, "child", _CHILD_SETTINGS)
        return ChildSpec(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            settings.get("start"),
            settings.get("restart"),
            settings.get("shutdown"),
        )

    def setting(
        self,
        n: Node,
        settings: dict[str, Any],
        where: str,
        known: dict[str, tuple[str, tuple[type[Any], ...]]],
    ) -> None:
        """One `word: value` line of a supervisor or a child."""
        word = self.word(n.start)
        if word not in known:
            self.problem_at(
                n.start,
                f"unexpected `{word}` in a {where}",
                help="allowed are " + ", ".join(f"`{name}`" for name in known),
            )
            return
        what, classes = known[word]
        value: Expr = self.walk(n.children[2])
        if classes and not isinstance(value, classes):
            self.problem(n.children[2], f"expected {what} after `{word}:`")
            return
        settings[word] = value
