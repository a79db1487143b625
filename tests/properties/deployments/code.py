"""The Mesh source of a program."""

from tests.properties.deployments.program import (
    INFINITY,
    STEPS,
    WORKFLOWS,
    Block,
    Program,
    Statement,
)

# A line, and its statement if it has an operation.
_Line = tuple[str, Statement | None]

_PRELUDE = """\
@python("this_node.perform", :here)
fn perform(id :: String, step :: String, argument :: Int) -> Int
fn effect(step :: String, argument :: Int) -> Int? do
  let outcome = perform(Workflow.id(), step, argument)
  if outcome < 0 do Timer.sleep(500000) end
  if outcome > 0 do Some(outcome) else None end
end
fn signal(name :: String) -> Signal<Int> = Signal.of(name)
fn main() = ()"""


class Source:
    """The source of `program`.

    Attributes:
        text: The contents of `main.mpl`.
        statements: The operation at each line number, or None.
    """

    def __init__(self, program: Program) -> None:
        self._style = program.style
        self._local = "value" if "locals" in program.style else "x"
        self._lines: list[_Line] = [(line, None) for line in _PRELUDE.splitlines()]
        for step in STEPS:
            options = "(retries: 2, timeout: 900000)" if "step options" in program.style else ""
            argument = "Math.max(n, 0)" if "step bodies" in program.style else "n"
            head = self._head(f"@step{options}", step)
            self._lines.append((f'{head}(n :: Int) -> Int? = effect("{step}", {argument})', None))
        for workflow in WORKFLOWS:
            x = f"{self._local}0"
            head = f"{self._head('@workflow', workflow)}(rounds :: Int, {x} :: Int) -> Int do"
            tail = f"  if rounds > 0 do {self._name(workflow)}(rounds - 1, {x}) else {x} + 1 end"
            body = _indent(self._block(program.body(workflow), x, 1))
            self._lines += [(head, None), *body, (tail, None), ("end", None)]
        self.text = "".join(f"{line}\n" for line, _ in self._lines)
        self.statements = dict(enumerate((statement for _, statement in self._lines), 1))

    def _name(self, name: str) -> str:
        return f"renamed_{name}" if "stored names" in self._style else name

    def _head(self, attribute: str, name: str) -> str:
        stored = f'@stored("Main.{name}") ' if "stored names" in self._style else ""
        return f"{stored}{attribute} fn {self._name(name)}"

    def _block(self, block: Block, x: str, depth: int) -> list[_Line]:
        """Return the lines of a block whose variable is the expression `x`."""
        lines: list[_Line] = []
        for statement in block:
            if "log line" in statement.style:
                lines.append((f'Log.debug("reached ${{{x}}}")', None))
            if "helper" in statement.style:
                body = self._statement(statement, "given", depth)
                name = f"helper{len(self._lines)}"
                self._lines += _enclose(f"fn {name}(rounds :: Int, given :: Int) do", body, "end")
                lines.append((f"{name}(rounds, {x})", None))
            else:
                lines += self._statement(statement, x, depth)
        return lines

    def _statement(self, statement: Statement, x: str, depth: int) -> list[_Line]:
        if statement.kind == "patch":
            return self._patch(statement, x, depth)
        value = _literal(statement.value)
        if "constant" in statement.style and statement.value != INFINITY:
            value = f"constant{len(self._lines)}"
            self._lines.append((f"let {value} = {statement.value}", None))
        if statement.kind != "loop":
            return self._operation(statement, value, x, depth)
        if "unrolled loop" in statement.style:
            copies = [self._block(statement.first, str(i), depth) for i in range(statement.value)]
            return [line for copy in copies for line in copy]
        index = f"{self._local}{depth}"
        body = self._block(statement.first, index, depth + 1)
        return _enclose(f"for {index} in 0..{value} do", body, "end")

    def _patch(self, statement: Statement, x: str, depth: int) -> list[_Line]:
        new = self._block(statement.first, x, depth)
        if statement.stage == "removed":
            return new
        if statement.stage == "deprecated":
            return [(f'Workflow.deprecate_patch("{statement.name}")', None), *new]
        old = _enclose("else", self._block(statement.second, x, depth), "end")
        return _enclose(f'if Workflow.patched("{statement.name}") do', new) + old

    def _operation(self, statement: Statement, value: str, x: str, depth: int) -> list[_Line]:
        id_ = f'"${{Workflow.id()}}/{statement.name}-${{rounds}}-${{{x}}}"'
        start = f"Workflow.start({id_}, {self._name('child')}, 0, {x})"
        call = {
            "step": f"{self._name(statement.name)}({value} + {x})",
            "start": start,
            "sleep": f"Workflow.sleep({value})",
            "receive": f'Workflow.receive(signal("{statement.name}"), {value})',
            "await": f"Workflow.await({start}, {value})",
        }[statement.kind]
        for old in statement.accepted:
            if statement.kind == "step":
                call = f"Workflow.accept_arguments(fn -> {call} end)"
            else:
                call = f"Workflow.accept_duration({_literal(old)}, fn -> {call} end)"
        if not (statement.first or statement.second):
            return [(f"let _ = {call}", statement)]
        bound = f"{self._local}{depth}"
        some, none = ("Ok", "Err(_)") if statement.kind == "await" else ("Some", "None")
        first = self._block(statement.first, bound, depth + 1)
        arms = _enclose(f"{some}({bound}) -> do", first, "end")
        arms += _enclose(f"{none} -> do", self._block(statement.second, x, depth), "end")
        return [(f"case {call} do", statement), *_indent(arms), ("end", None)]


def _literal(value: int) -> str:
    return ":infinity" if value == INFINITY else str(value)


def _indent(lines: list[_Line]) -> list[_Line]:
    return [(f"  {line}", statement) for line, statement in lines]


def _enclose(head: str, body: list[_Line], *tail: str) -> list[_Line]:
    return [(head, None), *_indent([*body, ("()", None)]), *((line, None) for line in tail)]
