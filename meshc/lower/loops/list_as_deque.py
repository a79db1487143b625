"""Lists that a loop changes at both ends, and queues, are deques meanwhile:

    case queue do                                   if queue:
      task :: rest -> run(rest ++ after(task))          task = queue[0]
      …                                                 queue.popleft()
                                                        queue.extend(after(task))

One that only grows at its end, and was empty before, is a Python list.
"""

from __future__ import annotations

import ast

from meshc.lower.core import Lowerer, Statements
from meshc.lower.loops.transient_list_base import Step, TransientListRewriter, UnsupportedUse
from meshc.lower.pyast.rewriting import mentions
from meshc.lower.stdlib_inliner import python_list


class Deque(TransientListRewriter):
    """Lent by `List.deque` or `Queue.deque`; `cls` is the name of the class."""

    def __init__(self, f: Lowerer, name: str, cls: str) -> None:
        super().__init__(f, name)
        self._cls = cls
        self.is_taken_from = False
        """Whether the loop changes the front."""

    def closed(self) -> ast.expr:
        py = self.f.py
        cls = py.name(self.f.runtime(f"meshrt.values.collections.{self._cls.lower()}", self._cls))
        return py.method(cls, "of_deque", [self.own()])

    def remaining(self, gone: int) -> ast.expr:
        if self._cls == "List":
            return super().remaining(gone)
        rest = self.own()
        for _ in range(gone):
            rest = self.f.py.method(rest, "rest", [])
        return rest

    def item(self, index: int) -> ast.expr:
        return self.f.py.subscript(self.own(), self.f.py.constant(index))

    def exchange(self, gone: int, steps: list[Step]) -> Statements:
        py = self.f.py
        if any(how == "precede" for how, _ in steps):
            raise UnsupportedUse
        out: Statements = []
        if gone or any(how == "prepend" for how, _ in steps):
            self.is_taken_from = True
        if mentions([items for _, items in steps], self.name):
            steps = [(how, self.f.saved(items, out, "item")) for how, items in steps]
        if gone and steps and steps[0][0] == "prepend":
            out += [self.call("popleft", []) for _ in range(gone - 1)]
            out.append(py.assign_item(self.own(), py.constant(0), steps.pop(0)[1]))
        else:
            out += [self.call("popleft", []) for _ in range(gone)]
        for how, items in steps:
            method = "appendleft" if how == "prepend" else how
            out.append(
                self.call(method, [python_list(self.f, items) if how == "extend" else items])
            )
        return out
