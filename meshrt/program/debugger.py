"""Debugger support: pdb and debugpy step through Mesh source lines and skip the runtime.

While the debugger waits for a command, the stopped process is parked and other processes continue
to run. This requires a point at which the process can be parked (see
`meshrt.process.scheduling.parking`). A crashed process cannot be parked, so post-mortem debugging
pauses the whole program.
"""

import atexit
import cmd
import pdb
import sys
from pathlib import Path
from threading import current_thread
from types import FrameType, FunctionType, TracebackType
from typing import Any, Final
lazy import termios

lazy import pydevd  # type: ignore[import-not-found]

from meshrt.library.functions import PARKS, parks
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.observe.interception import disable_fast_send
from meshrt.program.frames import MeshFrame, mesh_frame, python_frame
from meshrt.system.line_reader import STANDARD_INPUT, readable
from meshrt.system.offload import OFFLOAD
lazy from meshrt.process.scheduling.parking import parkable

RUNTIME: Final = ("meshrt", "meshrt.*", "trio.*", "outcome.*", "greenlet.*", "_frozen_importlib*")
"""The modules that the debugger steps over."""

_POLL_MS: Final = 10
"""The interval at which a process polls whether it can resume, in milliseconds."""

_sleep: Final = Suspending(lambda me, ms: me.sleep(ms))


def _input(prompt: str) -> str:
    """Read a line like the built-in `input`, without blocking other processes."""
    if sys.platform == "win32" or sys.stdin is None or not sys.stdin.isatty():
        sys.stdout.write(prompt)
        sys.stdout.flush()
        line = STANDARD_INPUT.next()
        if line is None:
            raise EOFError
        return readable(line)
    settings = termios.tcgetattr(sys.stdin)
    try:
        line_: str = OFFLOAD.wait(input, prompt)
        return line_
    finally:
        # Restore the terminal, because the program may exit in the middle of `input`.
        termios.tcsetattr(sys.stdin, termios.TCSADRAIN, settings)


class Debugger(pdb.Pdb):
    """A pdb debugger for Mesh source lines."""

    def __init__(self) -> None:
        # The program has already installed its own SIGINT handler.
        super().__init__(skip=RUNTIME, nosigint=True)
        self.prompt = "(pdb) "
        # pdb would otherwise bypass `input` on a terminal.
        self.pyrepl_input = None
        disable_fast_send()
        # A remaining breakpoint keeps tracing on, which fails once the interpreter clears modules.
        atexit.register(sys.settrace, None)

    # `cmdloop` has no hook for reading lines, so rebuild it with a different global `input`.
    cmdloop = FunctionType(
        cmd.Cmd.cmdloop.__code__,
        vars(cmd) | {"input": _input},
        "cmdloop",
        cmd.Cmd.cmdloop.__defaults__,
    )

    def lookupmodule(self, filename: str) -> str | None:
        """Resolve the file in a command such as `b main.mpl:10`.

        The path is relative to the working directory or to the current source file. pdb itself
        finds only Python files.
        """
        beside = Path(self.curframe.f_code.co_filename).parent if self.curframe else Path()
        for path in (Path(filename), beside / filename):
            if path.suffix == ".mpl" and path.is_file():
                return str(path.absolute())
        return super().lookupmodule(filename)

    def get_stack(self, f: FrameType | None, t: TracebackType | None) -> tuple[list[Any], int]:
        """Return the stack, in which the frames of Mesh code have Mesh names for their locals."""
        stack, index = super().get_stack(f, t)
        return [(mesh_frame(frame), line) for frame, line in stack], index

    def break_here(self, frame: FrameType) -> bool:
        """Return whether a breakpoint applies. Its condition can use Mesh names."""
        return super().break_here(mesh_frame(frame))

    def do_args(self, arg: str) -> bool | None:
        """a(rgs)

        Print the current value of each parameter's name.
        """
        frame: object = self.curframe
        if not isinstance(frame, MeshFrame):
            return super().do_args(arg)
        variables = frame.f_locals
        for name in variables.parameters:
            self.message(f"{name} = {variables[name]!r}")
        return None

    do_a = do_args

    def do_longlist(self, arg: str) -> bool | None:
        """ll | longlist

        List the source code of the current function.
        """
        shown, self.curframe = self.curframe, python_frame(self.curframe)
        try:
            return super().do_longlist(arg)
        finally:
            self.curframe = shown

    do_ll = do_longlist

    # bdb compares the frame in which to stop by identity.
    def set_next(self, frame: FrameType) -> None:
        """Stop at the next line of `frame`."""
        super().set_next(python_frame(frame))

    def set_return(self, frame: FrameType) -> None:
        """Stop when `frame` returns."""
        super().set_return(python_frame(frame))

    def set_until(self, frame: FrameType, lineno: int | None = None) -> None:
        """Stop at a later line of `frame`."""
        super().set_until(python_frame(frame), lineno)

    def set_stepinstr(self) -> None:
        """Stop at the next line. `set_trace` calls this method."""
        self.set_step()

    @parks
    def trace_dispatch(self, frame: FrameType, event: str, arg: Any) -> Any:
        """Handle a trace event. This is the boundary at which a stopped process can be parked."""
        return super().trace_dispatch(frame, event, arg)

    def interaction(self, *where: Any) -> None:
        """Run the command loop, unless another process is already stopped at a breakpoint.

        Calls do not time out while the loop runs.
        """
        if scheduler.at_breakpoint:
            return
        with scheduler.stopped_at_breakpoint():
            super().interaction(*where)


def await_turn() -> None:
    """Wait until no other process is stopped at a breakpoint.

    Breakpoints are ignored while a process is stopped. The caller must be a standard library
    function that is declared with `parks=True`.
    """
    while scheduler.at_breakpoint:
        if parkable() is None:
            # Waiting without parking would also block the stopped process.
            return
        _sleep(_POLL_MS)


def install_debugpy_hook() -> None:
    """Let other processes run while debugpy has one process stopped.

    This uses the input hook for GUI event loops, which debugpy calls repeatedly while it waits.
    Does nothing if no debugger is attached.
    """
    from pydev_ipython.inputhook import set_inputhook  # type: ignore[import-not-found]

    debugger = pydevd.get_global_debugger()
    if debugger is None:
        return
    disable_fast_send()
    PARKS.add(pydevd.PyDB.do_wait_suspend.__code__)
    set_inputhook(_park_stopped_process)
    debugger.gui_in_use = True
    _show_mesh_names(debugger)


def _show_mesh_names(debugger: Any) -> None:
    """Make pydevd list variables and evaluate expressions in a `MeshFrame`.

    pydevd has no extension point for this, so its two objects get subclasses.
    """
    manager = debugger.suspended_frames_manager

    class MeshFrames(type(manager)):  # type: ignore[misc]
        def get_variable(self, reference: int) -> Any:
            variable = super().get_variable(reference)
            if isinstance(variable.value, FrameType):
                variable.frame = mesh_frame(variable.value)
            return variable

    class MeshDebugger(type(debugger)):  # type: ignore[misc]
        def find_frame(self, thread: str, frame: int) -> Any:
            return mesh_frame(super().find_frame(thread, frame))

        def handle_breakpoint_condition(self, info: Any, point: Any, frame: FrameType) -> Any:
            return super().handle_breakpoint_condition(info, point, mesh_frame(frame))

        def handle_breakpoint_expression(self, point: Any, info: Any, frame: FrameType) -> Any:
            return super().handle_breakpoint_expression(point, info, mesh_frame(frame))

    manager.__class__ = MeshFrames
    debugger.__class__ = MeshDebugger


def _park_stopped_process() -> None:
    """Park the stopped process until the debugger has a command to handle."""
    from _pydevd_bundle.pydevd_constants import (  # type: ignore[import-not-found]
        get_current_thread_id,
    )

    process = parkable()
    if process is None or process.pending_exit is not None:
        return
    thread = get_current_thread_id(current_thread())
    _, command_event = pydevd.get_global_debugger().get_internal_queue_and_event(thread)
    with scheduler.stopped_at_breakpoint():
        while not command_event.is_set():
            _sleep(_POLL_MS)


def examine(failure: BaseException) -> None:
    """Start a post-mortem session on the Mesh frames of `failure`."""
    trace = _mesh_traceback(failure.__traceback__)
    if trace is not None:
        debugger = Debugger()
        debugger.reset()
        debugger.interaction(None, trace)
        sys.stdout.flush()


def _mesh_traceback(trace: TracebackType | None) -> TracebackType | None:
    """Return a copy of the traceback with only the frames of compiled Mesh code."""
    if trace is None:
        return None
    rest = _mesh_traceback(trace.tb_next)
    if "__mesh__" not in trace.tb_frame.f_globals:
        return rest
    return TracebackType(rest, trace.tb_frame, trace.tb_lasti, trace.tb_lineno)
