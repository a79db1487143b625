"""The standard streams and `os._exit`. Output goes into the trace, and input is empty."""

import io
import os
import sys
from functools import cache
from typing import Any

from meshrt.sim import machines, patches
from meshrt.sim.kernel import Incarnation, sim
from meshrt.sim.world.clocks import virtualize


class _Output(io.BufferedIOBase):
    """A binary stream that records each line as an event."""

    def writable(self) -> bool:
        return True

    def write(self, data: Any) -> int:
        # Python modules are shared, so the output of their import belongs to no machine.
        if sim.current is not None:
            for line in bytes(data).decode(errors="replace").removesuffix("\n").split("\n"):
                sim.record(sim.current.name, "output", line)
        return len(data)


@patches.once
def _redirect_for_imports() -> None:
    # Top-level code may keep a stream, for example in a log handler.
    _, sys.stdout, sys.stderr = _streams()


@patches.on_start
def _redirect(_incarnation: Incarnation) -> None:
    sys.stdin, sys.stdout, sys.stderr = _streams()
    vars(sys).update(__stdin__=sys.stdin, __stdout__=sys.stdout, __stderr__=sys.stderr)


@cache
def _streams() -> list[io.TextIOWrapper[Any]]:
    binaries: list[Any] = [io.BytesIO(), _Output(), _Output()]
    return [
        io.TextIOWrapper(binary_stream, "utf-8", "backslashreplace", line_buffering=True)
        for binary_stream in binaries
    ]


@patches.once
def _redirect_descriptors() -> None:
    read, write = os.read, os.write
    virtualize(os, "read", lambda file, size: read(file, size) if file else b"")
    virtualize(
        os,
        "write",
        lambda file, data: _Output().write(data) if file in (1, 2) else write(file, data),
    )


@patches.each_copy("meshrt.system.line_reader")
def _empty_input(module: Any) -> None:
    patches.replace(module.STANDARD_INPUT, "read", lambda _size: b"")


@patches.once
def _exit_one_machine() -> None:
    def exit_machine(status: int) -> None:
        if sim.current is None:
            exit_process(status)
        machines.exit_program(status)

    exit_process = patches.replace(os, "_exit", exit_machine)
