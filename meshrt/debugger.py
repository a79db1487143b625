"""Python's pdb in Mesh programs: it steps through their lines, and over the runtime.

While somebody types, the process that has stopped is parked, and all others go on, provided that it
has stopped where processes can be parked (`meshrt.process.scheduling.parking`). A process in which
a program fails is past that: there everything stands still.
"""

from __future__ import annotations

import cmd
import pdb
import sys
from pathlib import Path
from threading import current_thread
from types import FrameType, FunctionType, TracebackType
from typing import Any, Final

from meshrt.library import PARKS, parks
from meshrt.line_reader import STANDARD_INPUT, readable
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.observe.interception import disable_fast_send
from meshrt.system.offload import OFFLOAD

RUNTIME: Final = ("meshrt", "meshrt.*", "trio.*", "outcome.*", "greenlet.*", "_frozen_importlib*")
"""Modules in which nobody wants to stop."""

_MOMENT: Final = 10
"""Milliseconds between two looks at whether the one that stands at a breakpoint goes on."""

_sleep: Final = Suspending(lambda me, ms: me.sleep(ms))


def _input(prompt: str) -> str:
    """What is typed, as the function of Python gives it, while other processes go on."""
    if sys.stdin is None or not sys.stdin.isatty():
        sys.stdout.write(prompt)
        sys.stdout.flush()
        line = STANDARD_INPUT.next()
        if line is None:
            raise EOFError
        return readable(line)
    import termios

    settings = termios.tcgetattr(sys.stdin)
    try:
        line_: str = OFFLOAD.wait(input, prompt)
        return line_
    finally:
        # The program may end before somebody has typed something.
        termios.tcsetattr(sys.stdin, termios.TCSADRAIN, settings)


class Debugger(pdb.Pdb):
    """pdb for the lines of the program."""

    def __init__(self) -> None:
        # A handler of SIGINT is there already: that of the program.
        super().__init__(skip=RUNTIME, nosigint=True)
        self.prompt = "(pdb) "
        # From Python 3.15 on it would read from a terminal by other means than `input`.
        self.pyrepl_input = None
        disable_fast_send()

    # The loop calls `input`, and offers no other way to say where lines come from.
    cmdloop = FunctionType(
        cmd.Cmd.cmdloop.__code__,
        vars(cmd) | {"input": _input},
        "cmdloop",
        cmd.Cmd.cmdloop.__defaults__,
    )

    def lookupmodule(self, filename: str) -> str | None:
        """The file that `b main.mpl:10` means, as the program was given it or beside that in which
        it stands. Python looks for its own files only, from 3.13 on."""
        beside = Path(self.curframe.f_code.co_filename).parent if self.curframe else Path()
        for path in (Path(filename), beside / filename):
            if path.suffix == ".mpl" and path.is_file():
                return str(path.absolute())
        return super().lookupmodule(filename)

    def set_stepinstr(self) -> None:
        """What `set_trace` calls from Python 3.13 on, to stop in the line that calls it."""
        self.set_step()

    @parks
    def trace_dispatch(self, frame: FrameType, event: str, arg: Any) -> Any:
        """What Python calls at each line: above it is the program, below it nothing but the
        debugger."""
        return super().trace_dispatch(frame, event, arg)

    def interaction(self, *where: Any) -> None:
        """Talk to the person at the terminal, unless another process does. Meanwhile no call takes
        too long."""
        if scheduler.at_breakpoint:
            return
        scheduler.at_breakpoint += 1
        try:
            super().interaction(*where)
        finally:
            scheduler.at_breakpoint -= 1


def await_turn() -> None:
    """Wait until no other process stands at a breakpoint: nobody stops meanwhile. To be called by a
    function of the library that says `parks=True`."""
    while scheduler.at_breakpoint:
        from meshrt.process.scheduling.parking import parkable

        if parkable() is None:
            # If it waited here, so would the other one.
            return
        _sleep(_MOMENT)


def go_on_under_debugpy() -> None:
    """While the debugger of an editor has stopped one process, let the others go on: the loop in
    which it waits calls a function again and again, which is there for programs with windows.
    Without a debugger nothing happens."""
    import pydevd  # type: ignore[import-not-found]
    from pydev_ipython.inputhook import set_inputhook  # type: ignore[import-not-found]

    debugger = pydevd.get_global_debugger()
    if debugger is None:
        return
    disable_fast_send()
    PARKS.add(pydevd.PyDB.do_wait_suspend.__code__)
    set_inputhook(_let_others_go_on)
    debugger.gui_in_use = True


def _let_others_go_on() -> None:
    """Park the process that stands at a breakpoint until the debugger has something to do."""
    import pydevd
    from _pydevd_bundle.pydevd_constants import (  # type: ignore[import-not-found]
        get_current_thread_id,
    )

    from meshrt.process.scheduling.parking import parkable

    process = parkable()
    if process is None or process.pending is not None:
        return
    thread = get_current_thread_id(current_thread())
    _, wanted = pydevd.get_global_debugger().get_internal_queue_and_event(thread)
    scheduler.at_breakpoint += 1
    try:
        while not wanted.is_set():
            _sleep(_MOMENT)
    finally:
        scheduler.at_breakpoint -= 1


def examine(failure: BaseException) -> None:
    """Look around where a program has failed: the innermost of its own lines, and those that called
    it."""
    trace = _own(failure.__traceback__)
    if trace is not None:
        debugger = Debugger()
        debugger.reset()
        debugger.interaction(None, trace)
        sys.stdout.flush()


def _own(trace: TracebackType | None) -> TracebackType | None:
    """The part of a traceback that is of emitted code."""
    if trace is None:
        return None
    rest = _own(trace.tb_next)
    if "__mesh__" not in trace.tb_frame.f_globals:
        return rest
    return TracebackType(rest, trace.tb_frame, trace.tb_lasti, trace.tb_lineno)
