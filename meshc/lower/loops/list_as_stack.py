"""Lists of which a loop takes items off, to put others there, are Python lists meanwhile, the first
item last:

    case stack do                                   if len(stack) >= 2:
      b :: a :: rest -> run(a + b :: rest)              b = stack[-1]
      …                                                 a = stack[-2]
                                                        stack.pop()
                                                        stack[-1] = a + b
"""

from __future__ import annotations

import ast

from meshc.lower.core import Statements
from meshc.lower.loops.transient_list_base import Step, TransientListRewriter, UnsupportedUse
from meshc.lower.pyast.rewriting import as_python, mentions


class Stack(TransientListRewriter):
    """Lent by `List.stack`."""

    def closed(self) -> ast.expr:
        py = self.f.py
        cls = py.name(self.f.runtime("meshrt.values.collections.list", "List"))
        return py.method(cls, "of_stack", [self.own()])

    def item(self, index: int) -> ast.expr:
        return self.f.py.subscript(self.own(), self.f.py.constant(-1 - index))

    def exchange(self, gone: int, steps: list[Step]) -> Statements:
        py = self.f.py
        match steps:
            case [("precede", first)] if not mentions(first, self.name):
                own = as_python(first)
                backwards = ast.Slice(None, None, py.constant(-1), **py.place)
                turned = py.subscript(
                    py.method(first, "to_python", []) if own is first else own, backwards
                )
                return [*self.exchange(gone, []), self.call("extend", [turned])]
        if any(how != "prepend" for how, _ in steps):
            raise UnsupportedUse
        items = [item for _, item in steps]
        if gone == len(items) == 1:
            return [py.assign_item(self.own(), py.constant(-1), items[0])]
        if not gone:
            if len(items) == 1:
                return [self.call("append", items)]
            return [py.augment(self.name, "+", py.tuple_(items))] if items else []
        if len(items) == 1 and gone == 2 and not mentions(items, self.name):
            return [self._delete(1), py.assign_item(self.own(), py.constant(-1), items[0])]
        if not items:
            return [self._delete(gone)]
        return [py.assign_item(self.own(), self._last(gone), py.tuple_(items))]

    def _delete(self, count: int) -> ast.stmt:
        py = self.f.py
        if count == 1:
            return self.call("pop", [])
        return ast.Delete(
            [ast.Subscript(self.own(), self._last(count), ast.Del(), **py.place)], **py.place
        )

    def _last(self, count: int) -> ast.expr:
        return ast.Slice(self.f.py.constant(-count), None, None, **self.f.py.place)
