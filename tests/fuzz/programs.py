"""Random programs against what the rules of the language say that they print."""

from __future__ import annotations

import contextlib
import io
import random

from meshrt.process import run
from tests.unit.lower.random_programs import random_program
from tests.unit.lower.random_state import random_state
from tests.unit.lower.test_emitted_code import emitted_module


class Differs(Exception):
    """A program that is refused, fails, or prints something else."""


def programs(rng: random.Random) -> None:
    """Check a program of each kind."""
    mixed_program(rng)
    check(*random_state(rng.getrandbits(32)))


def mixed_program(rng: random.Random) -> None:
    """Check a program of `random_program`. Every fifth one may wait wherever it prints."""
    seed = rng.getrandbits(32)
    waits = rng.random() < 0.2
    check(*random_program(seed, waits=waits), waits=waits)


def check(text: str, expected: str, *, waits: bool = False) -> None:
    """Compile a program and run it: it must print what is expected."""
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
