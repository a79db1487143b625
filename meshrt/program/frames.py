"""Python frames as a debugger shows them, with the Mesh variables that are in scope.

Each Mesh binding has its own Python local, so a second `let cents` assigns `cents_2`. A module that
is compiled without the optimizer lists its bindings in `__mesh_scopes__`. The position of a frame
in the source selects the bindings that are in scope, and the latest one of each name wins.
"""

from collections import UserDict
from contextlib import suppress
from itertools import islice
from types import FrameType
from typing import Any, NamedTuple


class Binding(NamedTuple):
    """A row of `__mesh_scopes__`.

    Attributes:
        start: The line and the zero-based column at which the scope starts.
        end: The position after the scope.
        name: The Mesh name.
        expression: The Python expression for the value, which is usually a local.
    """

    start: tuple[int, int]
    end: tuple[int, int]
    name: str
    expression: str


class Variables(UserDict[str, Any]):
    """The variables in scope in a frame, by Mesh name. An assignment changes the frame.

    `parameters` has the names of the function's parameters.
    """

    def __init__(self, frame: FrameType) -> None:
        super().__init__()
        self._frame = frame
        self._expressions: dict[str, str] = {}
        self.parameters: list[str] = []
        code, values = frame.f_code, frame.f_locals
        arguments = code.co_varnames[: code.co_argcount]
        line, _, column, _ = next(islice(code.co_positions(), max(frame.f_lasti, 0) // 2, None))
        position = (line or code.co_firstlineno, column or 0)
        # A function's first instructions are positioned before its parameters.
        entering = set(arguments if position[0] == code.co_firstlineno else ())
        bindings = map(Binding._make, frame.f_globals["__mesh_scopes__"])
        for binding in sorted(bindings, key=lambda binding: binding.start):
            is_entry = binding.expression in entering and binding.start[0] >= position[0]
            if is_entry or binding.start <= position < binding.end:
                entering.discard(binding.expression)
                # A closure has only the outer variables that it uses.
                with suppress(NameError, AttributeError):
                    self.data[binding.name] = eval(binding.expression, frame.f_globals, values)
                    self._expressions[binding.name] = binding.expression
                    if binding.expression in arguments and binding.name not in self.parameters:
                        self.parameters.append(binding.name)
        # Debuggers store results and the user's own variables in the frame.
        compiled = {*code.co_varnames, *code.co_cellvars, *code.co_freevars}
        self.data |= {name: value for name, value in values.items() if name not in compiled}

    def __setitem__(self, name: str, value: Any) -> None:
        if name in self.data and self.data[name] is value:
            # pdb writes all variables back after a statement.
            return
        target = self._expressions.get(name, name)
        if not target.isidentifier():
            raise ValueError(f"`{name}` is a part of a matched value, and cannot be changed")
        self.data[name] = self._frame.f_locals[target] = value


class MeshFrame:
    """A proxy for a frame of Mesh code, whose `f_locals` has Mesh names. It equals the frame."""

    def __init__(self, frame: FrameType) -> None:
        self.frame = frame

    @property
    def f_locals(self) -> Variables:
        """The variables in scope at the frame's current position."""
        return Variables(self.frame)

    @property
    def f_lineno(self) -> int:
        """The current line. A debugger sets it to jump."""
        return self.frame.f_lineno

    @f_lineno.setter
    def f_lineno(self, line: int) -> None:
        self.frame.f_lineno = line  # type: ignore[misc]

    def __getattr__(self, name: str) -> Any:
        return getattr(self.frame, name)

    def __eq__(self, other: object) -> bool:
        return self.frame is python_frame(other)

    def __hash__(self) -> int:
        return hash(self.frame)


def mesh_frame(frame: Any) -> Any:
    """Return a `MeshFrame` if `frame` runs code that lists its bindings, and otherwise `frame`."""
    has_scopes = isinstance(frame, FrameType) and "__mesh_scopes__" in frame.f_globals
    return MeshFrame(frame) if has_scopes else frame


def python_frame(frame: Any) -> Any:
    """Reverse `mesh_frame`."""
    return frame.frame if isinstance(frame, MeshFrame) else frame
