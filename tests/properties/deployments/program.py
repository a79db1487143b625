"""A program with the workflows `flow` and `child`, as plain data.

Each block has a *variable*: the workflow's argument, or else the outcome or the loop index that the
enclosing statement has bound. The argument of a step or a child is a constant plus that variable.
"""

from collections.abc import Callable, Iterator
from typing import Literal, NamedTuple

INFINITY = 2**62
SECOND = 1000
SIGNALS = "approval", "reply"
STEPS = "mail", "charge", "delete"
WAITS = "sleep", "receive", "await"
WORKFLOWS = "flow", "child"

Kind = Literal["step", "start", "sleep", "receive", "await", "loop", "patch"]
Stage = Literal["active", "deprecated", "removed"]


class Statement(NamedTuple):
    """An operation, a loop or a patch. An `await` first starts its child.

    Attributes:
        site: An identity that edits keep.
        name: The step, the signal, the patch, or a part of the child's id.
        value: The constant of a step, the milliseconds of a wait, or the length of a loop.
        first: The block for the outcome `Some`, the body of a loop, or the new path of a patch.
        second: The block for the outcome `None`, or the old path of an active patch.
        accepted: The old durations that a wait accepts. A step with any item accepts all arguments.
        stage: The stage of a patch. The source has only the new path of a removed one.
        style: The refactorings that apply to the statement.
    """

    site: int
    kind: Kind
    name: str = ""
    value: int = 0
    first: Block = ()
    second: Block = ()
    accepted: tuple[int, ...] = ()
    stage: Stage = "active"
    style: frozenset[str] = frozenset()


Block = tuple[Statement, ...]


class Program(NamedTuple):
    """The two bodies, and the refactorings that apply to the whole source.

    A workflow has the arguments `(rounds, x)`. After its block, it makes a tail call with one round
    less, or returns `x + 1` if none is left.
    """

    flow: Block
    child: Block
    style: frozenset[str] = frozenset()

    def body(self, workflow: str) -> Block:
        return self.flow if workflow == "flow" else self.child

    def statements(self) -> list[Statement]:
        return [*walk(self.flow + self.child)]

    def rewrite(self, function: Callable[[Statement], Block]) -> Program:
        return Program(rewrite(self.flow, function), rewrite(self.child, function), self.style)

    def update(self, site: int, **fields: object) -> Program:
        """Change a statement, and its copy on the other path of a patch."""
        return self.rewrite(lambda s: (s._replace(**fields) if s.site == site else s,))


def walk(block: Block) -> Iterator[Statement]:
    """Yield the statements of a block at any depth."""
    for statement in block:
        yield statement
        yield from walk(statement.first + statement.second)


def rewrite(block: Block, function: Callable[[Statement], Block]) -> Block:
    """Replace each statement with the result of `function`, the innermost first."""
    inner = (
        s._replace(first=rewrite(s.first, function), second=rewrite(s.second, function))
        for s in block
    )
    return tuple(result for statement in inner for result in function(statement))


def stages(block: Block) -> dict[str, Stage]:
    """Return the stage of each patch, or the earliest one if its copies differ."""
    order = "removed", "deprecated", "active"
    patches = [s for s in walk(block) if s.kind == "patch"]
    return {s.name: s.stage for stage in order for s in patches if s.stage == stage}


def child_id(parent: str, name: str, rounds: int, argument: int) -> str:
    """Return an id that no other round uses, and no start with another argument."""
    return f"{parent}/{name}-{rounds}-{argument}"


def with_stage(program: Program, name: str, stage: str) -> Program:
    """Deprecate or remove a patch."""
    return program.rewrite(lambda s: (s._replace(stage=stage, second=()) if s.name == name else s,))
