"""Diagnostics on a terminal, which are coloured unless the user disables colour."""

import os
import pty
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import forking

PROGRAM = "fn main() do\n  println(totl)\nend\n"
HINT = "`meshc explain E0004` for more information."


def on_terminal(path: Path, *options: str, **environment: str) -> str:
    """Run `meshc check` with a pseudo-terminal as standard error, and return that output."""
    ours, theirs = pty.openpty()
    kept = {k: v for k, v in os.environ.items() if k not in ("NO_COLOR", "FORCE_COLOR")}
    try:
        done = forking.run(
            [sys.executable, "-m", "meshc", "check", *options, str(path)],
            env={**kept, "TERM": "xterm", **environment},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=theirs,
            timeout=60,
            check=False,
        )
        assert done.returncode == 1
        os.close(theirs)
        theirs = -1
        written = b""
        while True:
            try:
                part = os.read(ours, 65536)
            except OSError:  # Linux raises EIO when the other side is closed.
                break
            if not part:
                break
            written += part
        return written.decode(errors="replace").replace("\r\n", "\n")
    finally:
        os.close(ours)
        if theirs >= 0:
            os.close(theirs)


@pytest.fixture
def program(tmp_path: Path) -> Path:
    path = tmp_path / "wrong.mpl"
    path.write_text(PROGRAM)
    return path


def test_diagnostics_are_coloured_on_a_terminal(program: Path) -> None:
    text = on_terminal(program)
    assert "\x1b[31m[E0004] Error:\x1b[0m undefined variable: totl" in text
    assert text.endswith(f"{HINT}\nerror: Compilation failed due to errors above.\n")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "environment"),
    [
        (("--no-color",), {}),
        ((), {"NO_COLOR": "1"}),
        ((), {"MESH_COLOR": "never", "FORCE_COLOR": "1"}),
    ],
)
def test_option_or_environment_variable_disables_colour(
    program: Path, options: tuple[str, ...], environment: dict[str, str]
) -> None:
    text = on_terminal(program, *options, **environment)
    assert "\x1b" not in text
    assert "[E0004] Error: undefined variable: totl" in text and HINT in text


@pytest.mark.slow
def test_json_output_on_a_terminal_contains_only_objects(program: Path) -> None:
    text = on_terminal(program, "--json")
    assert [line[0] + line[-1] for line in text.splitlines()] == ["{}", "{}"]


@pytest.mark.slow
def test_piped_output_has_no_explain_hint_or_colour(program: Path) -> None:
    done = forking.run(
        [sys.executable, "-m", "meshc", "check", str(program)],
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert "meshc explain" not in done.stderr and "\x1b" not in done.stderr
