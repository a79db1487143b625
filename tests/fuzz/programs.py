"""Fuzz target that compares the output of random programs with a model of the language."""

import contextlib
import io
import random

from meshrt.program.startup import run
from tests.fuzz.generators.random_programs import random_program
from tests.fuzz.generators.random_state import random_state
from tests.support.emitted_code import emitted_module


class Differs(Exception):
    """A program failed to compile, crashed, or printed unexpected output."""


def programs(rng: random.Random) -> None:
    """Check one program from `random_program` and one from `random_state`."""
    mixed_program(rng)
    check(*random_state(rng.getrandbits(32)))


def mixed_program(rng: random.Random) -> None:
    """Check a program from `random_program`. One in five suspends whenever it prints."""
    seed = rng.getrandbits(32)
    waits = rng.random() < 0.2
    check(*random_program(seed, waits=waits), waits=waits)


def check(text: str, expected: str, *, waits: bool = False) -> None:
    """Compile and run a program. Raise `Differs` unless it prints `expected`."""
    module: dict[str, object] = {"__name__": "mesh.main"}
    printed = io.StringIO()
    try:
        exec(compile(emitted_module(text), "random.mpl", "exec"), module)
        main = module["__mesh_main__"]
        assert callable(main)
        with contextlib.redirect_stdout(printed):
            if waits:
                run(main)
            else:
                main()
    except Exception as failure:
        raise Differs(f"{type(failure).__name__}: {failure}\n{text}") from failure
    if printed.getvalue() != expected:
        raise Differs(f"printed\n{printed.getvalue()}instead of\n{expected}by\n{text}")
