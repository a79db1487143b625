"""Random programs, random edits of them, and the patch for an edit."""

from collections.abc import Callable
from random import Random
from typing import NamedTuple

from tests.properties.deployments.program import (
    INFINITY,
    SECOND,
    SIGNALS,
    STEPS,
    WAITS,
    Block,
    Program,
    Statement,
    stages,
    with_stage,
)

# Each refactoring is switched on or off, so a helper is extracted or inlined.
_PROGRAM_STYLES = "locals", "step bodies", "step options", "stored names"
_STATEMENT_STYLES = {
    "helper": ("step", "start", *WAITS, "loop", "patch"),
    "log line": ("step", "start", *WAITS, "loop", "patch"),
    "constant": ("step", *WAITS, "loop"),
    "unrolled loop": ("loop",),
}

# The cost of a sequence is quadratic in the length of a run.
_LENGTHS = range(3, 9)


class Edit(NamedTuple):
    """The name of an edit, and its result."""

    kind: str
    program: Program
    is_refactoring: bool = False


class Editor:
    """A generator of programs and edits."""

    def __init__(self, random: Random) -> None:
        self._random = random

    def program(self) -> Program:
        """Return the first program of a sequence."""
        random = self._random
        while True:
            flow = self._block(random.randint(2, 4), depth=0, has_children=True)
            child = self._block(random.randint(1, 2), depth=1, has_children=False)
            program = Program((*flow, self._statement("step")), child)
            if _length(program.flow, _length(child, 0)) in _LENGTHS:
                break
        if random.random() < 0.4:
            program = self.patch(program, self._change(program).program)
        for _ in range(random.randrange(3)):
            program = self._refactor(program).program
        return program

    def edit(self, program: Program) -> Edit:
        """Return a refactoring, the next stage of a patch, or a change of the operations."""
        random = self._random
        patches = stages(program.flow + program.child)
        names = [name for name, stage in patches.items() if stage != "removed"]
        if names and random.random() < 0.5:
            return self._retire(program, random.choice(names))
        if random.random() < 0.25:
            return self._refactor(program)
        edit = self._change(program)
        if random.random() < 0.2:
            return Edit("add a patch", self.patch(program, edit.program))
        return edit

    def patch(self, old: Program, new: Program) -> Program:
        """Return `new` with a patch in each changed body, whose old path is that of `old`."""
        flow = self._patch(old.flow, new.flow)
        return Program(flow, self._patch(old.child, new.child), new.style)

    def _patch(self, old: Block, new: Block) -> Block:
        if old == new:
            return new
        # A patch may begin before the change, so that a run can wait between the two.
        if old[:1] == new[:1] and self._random.random() < 0.7:
            return new[:1] + self._patch(old[1:], new[1:])
        if old[-1:] == new[-1:]:
            return self._patch(old[:-1], new[:-1]) + new[-1:]
        if len(old) == len(new) == 1:
            (before,), (after,) = old, new
            # A build that adds two patches may be refused, so only one block can differ.
            if after in (before._replace(first=after.first), before._replace(second=after.second)):
                first = self._patch(before.first, after.first)
                second = self._patch(before.second, after.second)
                return (after._replace(first=first, second=second),)
        site = self._site()
        return (Statement(site, "patch", f"p{site}", first=new, second=old),)

    def _site(self) -> int:
        return self._random.getrandbits(28)

    def _value(self, kind: str) -> int:
        # There are few values, so that different statements often look the same in a journal.
        if kind in ("receive", "await") and self._random.random() < 0.25:
            return INFINITY
        if kind == "loop":
            return self._random.choice((1, 2, 2, 3))
        return self._random.randint(1, 5) * (SECOND if kind in WAITS else 100)

    def _statement(self, kind: str) -> Statement:
        names = {"step": STEPS, "receive": SIGNALS, "start": "ab", "await": "ab"}.get(kind, [""])
        value = 0 if kind == "start" else self._value(kind)
        site = self._site()
        name = self._random.choice(names)
        # A run that starts one child twice is blocked.
        return Statement(site, kind, f"{name}{site}" if kind in ("start", "await") else name, value)

    def _block(self, length: int, *, depth: int, has_children: bool) -> Block:
        random = self._random
        kinds = ["step", "sleep"] * 3 + ["receive"] * 2 + ["loop"] * (3, 1, 0)[depth]
        kinds += ["start", "await", "await"] * has_children

        def inner(least: int) -> Block:
            count = random.randint(least, least + 1)
            return self._block(count, depth=depth + 1, has_children=has_children)

        block = []
        for kind in random.choices(kinds, k=length):
            statement = self._statement(kind)
            if kind == "loop":
                statement = statement._replace(first=inner(1))
            elif kind in ("step", "receive", "await") and random.random() < 0.2 * (2 - depth):
                statement = statement._replace(first=inner(1), second=inner(0))
            block.append(statement)
        if _reuses_ids(tuple(block)):
            return self._block(length, depth=depth, has_children=has_children)
        return tuple(block)

    def _retire(self, program: Program, name: str) -> Edit:
        stage = stages(program.flow + program.child)[name]
        if stage == "active" and self._random.random() < 0.6:
            return Edit("deprecate a patch", with_stage(program, name, "deprecated"))
        kind = "remove an active patch" if stage == "active" else "remove a deprecated patch"
        return Edit(kind, with_stage(program, name, "removed"))

    def _refactor(self, program: Program) -> Edit:
        while True:
            style = self._random.choice([*_PROGRAM_STYLES, *_STATEMENT_STYLES, *_STATEMENT_STYLES])
            if style in _PROGRAM_STYLES:
                return Edit(style, program._replace(style=program.style ^ {style}), True)
            if targets := [s for s in program.statements() if s.kind in _STATEMENT_STYLES[style]]:
                target = self._random.choices(targets, [1 + 4 * len(s.style) for s in targets])[0]
                return Edit(style, program.update(target.site, style=target.style ^ {style}), True)

    def _change(self, program: Program) -> Edit:
        random = self._random
        has_children = any(s.kind in ("start", "await") for s in program.statements())
        workflow = "child" if has_children and random.random() < 0.3 else "flow"

        def revalue(*kinds: str) -> Callable[[Block], Block]:
            return lambda rest: (
                *(
                    s._replace(value=self._value(s.kind)) if s.kind in kinds else s
                    for s in rest[:1]
                ),
                *rest[1:],
            )

        def new() -> Block:
            return self._block(1, depth=2, has_children=workflow == "flow")

        # Each function receives a block from a random position on.
        changes: dict[str, Callable[[Block], Block]] = {
            "change arguments": revalue("step"),
            "change a duration": revalue(*WAITS),
            "change a loop": revalue("loop"),
            "insert": lambda rest: new() + rest,
            "replace": lambda rest: rest and new() + rest[1:],
            "remove": lambda rest: rest[random.randint(1, 2) :],
            "remove up to a similar operation": _from_similar,
            "swap": lambda rest: rest[1:2] + rest[:1] + rest[2:],
        }
        while True:
            (kind,) = random.choices([*changes], (8, 8, 12, 2, 1, 3, 16, 3))
            body = self._change_block(program.body(workflow), changes[kind])
            if body and body != program.body(workflow) and not _reuses_ids(body):
                return Edit(kind, program._replace(**{workflow: body}))

    def _change_block(self, block: Block, change: Callable[[Block], Block]) -> Block:
        index = self._random.randint(0, len(block))
        rest = block[index:]
        if rest and rest[0].first and self._random.random() < 0.6:
            side = "second" if rest[0].second and self._random.random() < 0.3 else "first"
            inner = self._change_block(getattr(rest[0], side), change)
            return (*block[:index], rest[0]._replace(**{side: inner}), *rest[1:])
        return block[:index] + change(rest)


def _from_similar(block: Block) -> Block:
    """Drop statements so that one takes the place of another with the same kind and name."""
    for index, statement in enumerate(block[1:], 1):
        if (statement.kind, statement.name) == (block[0].kind, block[0].name):
            return block[index:]
    return block


def _reuses_ids(block: Block, *, is_in_loop: bool = False, repeats: bool = False) -> bool:
    """Return whether a loop may start a child whose id lacks its index, which blocks a run."""
    return any(
        (repeats and s.kind in ("start", "await"))
        or _reuses_ids(s.second, is_in_loop=is_in_loop, repeats=repeats)
        or _reuses_ids(
            s.first,
            is_in_loop=is_in_loop or s.kind == "loop",
            repeats=repeats or (is_in_loop and s.kind != "patch"),
        )
        for s in block
    )


def _length(block: Block, child: int) -> int:
    """Return the number of operations on the longest path, if each child has `child` of them."""
    total = 0
    for statement in block:
        inner = max(_length(statement.first, child), _length(statement.second, child))
        own = 1 + child * (statement.kind in ("start", "await"))
        total += inner * statement.value if statement.kind == "loop" else inner + own
    return total
