"""Primitives for building the control-flow graph of a function."""

from __future__ import annotations

import ast
from collections.abc import Callable
from itertools import count

from meshc.optimize.ownership.ops import Branch, Flow, Move, Path, Read, Return, Step

# The analysis time is quadratic in the number of steps in a function.
_MAX_STEPS = 2000


class Unsupported(Exception):
    """The function cannot be analysed and is left unchanged."""


class Graph:
    """The part of the CFG builder that is independent of the Python AST.

    `_ends` holds the predecessors of the next step.
    """

    def __init__(self, flow: Flow) -> None:
        self.flow = flow
        self._numbers = count()
        self._ends: list[Step] = []
        self._loops: list[tuple[Step, list[Step]]] = []

    def _add(self, step: Step) -> Step:
        if len(self.flow.steps) > _MAX_STEPS:
            raise Unsupported
        self._go_to(step)
        self._ends = [step]
        self.flow.steps.append(step)
        return step

    def _go_to(self, step: Step) -> None:
        for end in self._ends:
            end.after.append(step)
        self._ends = []

    def _temporary(self) -> str:
        return str(next(self._numbers))

    def _fork(self, variable: str) -> tuple[list[Step], list[Step]]:
        """Branch on an Option or Result. Return the open ends for success and for failure."""
        fork = self._add(Branch(None, variable))
        success = self._add(Step(None))
        self._ends = [fork]
        return [success], [self._add(Step(None))]

    def _leave(self, value: str | None, *, succeeds: bool) -> None:
        self._add(Return(None, value, succeeds))
        self._ends = []

    def _repeat(self, head: Step, exits: list[Step], body: Callable[[], object]) -> None:
        self._loops.append((head, exits))
        body()
        self._go_to(head)
        self._ends = self._loops.pop()[1]

    def _borrow(self, path: Path | None, site: ast.AST | None = None) -> None:
        if path is not None:
            self._add(Read(None, path, site))

    def _move(self, target: str | None, path: Path | None) -> str | None:
        if path is not None:
            self._add(Move(target, path))
        elif target is not None:
            self._add(Step(target))
        return target

    def _result(self, step: Step) -> Path:
        step.target = self._temporary()
        self._add(step)
        return (step.target,)
