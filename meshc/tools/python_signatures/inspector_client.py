"""The client of the inspector subprocess.

A check without findings is cached until one of the Python files that it loaded changes.
"""

import json
import os
import pickle
import signal
import subprocess
import sys
from contextlib import suppress
from hashlib import blake2b
from pathlib import Path
from tempfile import TemporaryFile
from time import time_ns
from typing import Any

from meshc.cache_directory import cache_directory
from meshc.discovery import ProjectError
from meshc.modules.project import PythonSetup
from meshc.tools.python_signatures.queries import Query
from meshrt.system.atomic_files import write_atomically

_START = f"""
import sys
sys.path.append({str(Path(__file__).absolute().parents[3])!r})
from meshc.tools.python_signatures.inspector import main
main()
"""

TIMEOUT_SECONDS = 60.0
"""The time to import and inspect Python packages, as `meshc check --python` does.

Limit (tools, seconds): The command stops the import, and reports the timeout.
"""


class InspectionFailed(ProjectError):
    """The inspector timed out, exited early or cannot answer. The message says which."""


def run_query(
    query: Query, root: str, setup: PythonSetup | None = None, *, is_test: bool = False
) -> Any:
    """Return the findings of a check as lists, or the text of the generated declarations.

    `root` is the project directory. With `is_test`, the imports run under the guards of a test.
    Raises `InspectionFailed`.
    """
    request = pickle.dumps((query, root, setup, is_test))
    with suppress(OSError, ValueError), open(_cache_path(request), "rb") as file:
        stamps = json.load(file)
        if stamps == _stamps(stamps):
            return []
    started = time_ns()
    answer = _ask(request)
    if "error" in answer:
        raise InspectionFailed(answer["error"])
    if answer["response"] == []:
        _remember(request, answer["files"], started)
    return answer["response"]


def _ask(request: bytes) -> dict[str, Any]:
    # With -P, a `types.py` in the current directory cannot shadow the standard library.
    command = [sys.executable, "-P", "-c", _START, str(int(TIMEOUT_SECONDS) + 10)]
    # A pipe would stay open in the subprocesses that an import starts.
    with (
        TemporaryFile() as output,
        subprocess.Popen(
            command,
            stdin=subprocess.PIPE,
            stdout=output,
            stderr=subprocess.DEVNULL,
            start_new_session=True,
        ) as inspector,
    ):
        try:
            inspector.communicate(request, TIMEOUT_SECONDS)
            code = inspector.returncode
            cause = f"was killed by signal {-code}" if code < 0 else f"exited with status {code}"
        except subprocess.TimeoutExpired:
            cause = f"timed out after {TIMEOUT_SECONDS:.0f} seconds"
        finally:
            with suppress(OSError):
                if sys.platform == "win32":
                    inspector.kill()
                else:
                    os.killpg(inspector.pid, signal.SIGKILL)
        output.seek(0)
        last = None
        with suppress(IndexError, ValueError):
            last = json.loads(output.readlines()[-1])
    if isinstance(last, dict):
        return last
    activity = f"imported `{last}`" if last else "started"
    raise InspectionFailed(f"Python {cause} while it {activity}")


def _cache_path(request: bytes) -> str:
    key = blake2b(request + ascii((sys.executable, sys.path)).encode(), digest_size=20)
    return os.path.join(cache_directory() or os.devnull, f"signatures-{key.hexdigest()}")


def _stamps(files: list[str]) -> dict[str, int]:
    # On Windows, `st_ctime` is the time of creation.
    field = "st_mtime_ns" if sys.platform == "win32" else "st_ctime_ns"
    return {file: getattr(os.stat(file), field) for file in files if os.path.exists(file)}


def _remember(request: bytes, files: list[str], started: int) -> None:
    # The cache is optional, so ignore errors.
    with suppress(OSError):
        stamps = _stamps(files)
        # The inspector may have loaded the old version of a file that changed while it ran.
        if all(stamp < started for stamp in stamps.values()):
            write_atomically(_cache_path(request), json.dumps(stamps).encode())
