"""Seeds and execution of random programs that run with and without an optimizer pass."""

import ast
import io
import os
import traceback
from contextlib import redirect_stdout
from typing import Any

from meshrt.system.crash.report import message_of
from meshrt.values import Panic

SEEDS = range(*map(int, os.environ.get("MESH_SEEDS", "0:120").split(":")))


def outcome(module: ast.Module) -> tuple[str, str, int | None]:
    """Run a program and return its output, and the message and line of its panic, if any."""
    names: dict[str, Any] = {"__name__": "mesh.main"}
    exec(compile(module, "test.mpl", "exec"), names)
    with redirect_stdout(io.StringIO()) as printed:
        try:
            names["__mesh_main__"]()
        except (Panic, ZeroDivisionError, KeyError) as panic:
            frames = traceback.extract_tb(panic.__traceback__)
            lines = [frame.lineno for frame in frames if frame.filename == "test.mpl"]
            return printed.getvalue(), message_of(panic), lines[-1]
    return printed.getvalue(), "", None
