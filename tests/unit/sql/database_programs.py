"""A runner for the Mesh programs that use a database."""

import sys
from pathlib import Path

from tests.support import forking

PROGRAMS = Path(__file__).parent / "programs"


def printed(name: str, url: str) -> str:
    done = forking.run(
        [sys.executable, "-m", "meshc", "run", str(PROGRAMS / f"{name}.mpl"), "--", url],
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout
