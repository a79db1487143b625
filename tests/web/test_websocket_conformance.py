"""WebSocket conformance test of the server, using the Autobahn Testsuite.

An existing `wstest` on PATH is used if there is one. Otherwise the suite, which requires Python
2.7, is installed from PyPI into the project's `.programs` folder.
"""

import fcntl
import json
import os
import shutil
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.conda_forge import INSTALL_DIR, Missing, programs
from tests.web.http_client import port_of

PROGRAM = Path(__file__).parent / "programs" / "echo.mpl"
SUITE_DIR = Path(__file__).parents[2] / ".programs" / "autobahn"

# Only the packages that the fuzzing client imports. The others take long to build and install.
PACKAGES = (
    *("autobahntestsuite==25.10.1", "autobahn==0.10.9", "txaio==2.1.0", "Twisted==19.10.0"),
    *("attrs==21.4.0", "Automat==22.10.0", "constantly==15.1.0", "hyperlink==21.0.0", "idna==2.10"),
    *("incremental==16.10.1", "zope.interface==4.6.0", "Jinja2==2.11.3", "MarkupSafe==1.1.1"),
    *("unittest2==1.1.0", "linecache2==1.0.0", "traceback2==1.4.0", "six==1.16.0"),
    *("pyOpenSSL==19.1.0", "cryptography==3.3.2", "cffi==1.15.1", "enum34==1.1.10"),
    *("ipaddress==1.0.23", "typing==3.10.0.0"),
)

# Messages, pings, reserved bits, opcodes, fragments, UTF-8 and closing. Section 9 measures speed.
CASES = ["1.*", "2.*", "3.*", "4.*", "5.*", "6.*", "7.*", "10.*"]

# These cases expect the echo of a binary message, which a server with callbacks rejects.
BINARY_CASES = ["1.2.*"]

PASSING = {"OK", "INFORMATIONAL"}

# The server rejects invalid UTF-8 at the end of the frame, not at the first invalid byte. The suite
# allows this and rates it NON-STRICT.
NON_STRICT = {"6.4.3", "6.4.4"}


@pytest.fixture(scope="module")
def suite() -> list[str]:
    """Return the command that runs the suite, installing it if necessary."""
    if found := shutil.which("wstest"):
        return [found]
    python = _python_2()
    complete = SUITE_DIR / ".complete"
    SUITE_DIR.mkdir(parents=True, exist_ok=True)
    with SUITE_DIR.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not complete.exists():
            command = [python, "-m", "pip", "install", "--upgrade", "--no-deps", "--no-compile"]
            done = subprocess.run([*command, "--target", SUITE_DIR, *PACKAGES], capture_output=True)
            if done.returncode != 0:
                pytest.skip("the Autobahn Testsuite cannot be installed")
            # Python 2 needs an `__init__.py` for this namespace package, and `pip --target` does
            # not create it.
            (SUITE_DIR / "zope" / "__init__.py").touch()
            complete.touch()
    return [python, str(SUITE_DIR / "bin" / "wstest")]


def _python_2() -> str:
    versions = Path(os.environ.get("PYENV_ROOT", Path.home() / ".pyenv")) / "versions"
    for python in ("python2.7", *map(str, sorted(versions.glob("2.7*/bin/python")))):
        with suppress(OSError, subprocess.CalledProcessError):
            subprocess.run([python, "-m", "pip", "--version"], capture_output=True, check=True)
            return python
    try:
        return str(programs(["python 2.7.*", "pip"], INSTALL_DIR / "python2") / "python")
    except Missing as reason:
        pytest.skip(f"the Autobahn Testsuite needs Python 2.7, or a `wstest`: {reason}")


@pytest.mark.external
@pytest.mark.parametrize("form", ["callbacks", "pids"])
def test_server_passes_the_autobahn_testsuite(suite: list[str], tmp_path: Path, form: str) -> None:
    with killing_programs():
        program = Program(PROGRAM)
        ports = {"callbacks": port_of(program), "pids": port_of(program)}
        url = f"ws://127.0.0.1:{ports[form]}"
        plan = {
            "outdir": str(tmp_path),
            "servers": [{"agent": "mesh", "url": url}],
            "cases": CASES,
            "exclude-cases": BINARY_CASES if form == "callbacks" else [],
            "exclude-agent-cases": {},
        }
        (tmp_path / "plan.json").write_text(json.dumps(plan))
        subprocess.run(
            [*suite, "-m", "fuzzingclient", "-s", str(tmp_path / "plan.json")],
            env={**os.environ, "PYTHONPATH": str(SUITE_DIR)},
            check=True,
            capture_output=True,
        )
    outcomes = json.loads((tmp_path / "index.json").read_text())["mesh"]
    wrong = {
        case: (outcome["behavior"], outcome["behaviorClose"])
        for case, outcome in outcomes.items()
        if not {outcome["behavior"], outcome["behaviorClose"]} <= PASSING
    }
    assert len(outcomes) > 230
    assert wrong == dict.fromkeys(NON_STRICT, ("NON-STRICT", "OK"))
