"""Cache of the tests that failed in their last run, for `--failed` and `--watch`."""

import json
import os
from collections.abc import Sequence
from contextlib import suppress
from hashlib import sha256

from meshc.cache_directory import cache_directory
from meshc.tools.testing.results import FileResult
from meshrt.system.atomic_files import write_atomically

Failed = dict[str, list[str]]
"""The names of failed tests, keyed by absolute file path. The name `ENTIRE_FILE` marks a file that
did not finish.
"""

ENTIRE_FILE = ""


def load_failed(root: str) -> Failed:
    """Return the failed tests of the project in `root`, or an empty dict if nothing is cached."""
    try:
        with open(_path(root), encoding="utf-8") as file:
            failed_tests: Failed = json.load(file)
            return failed_tests
    except OSError, ValueError:
        return {}


def save_failed(root: str, results: Sequence[FileResult], *, is_partial: bool) -> None:
    """Update the cache with `results`.

    The entry of a test that did not run is kept if the run `is_partial` or the file has an error.
    Otherwise that test no longer exists.
    """
    failed_tests = load_failed(root)
    for result in results:
        path = os.path.abspath(result.file)
        ran = {test.name for test in result.tests} | {ENTIRE_FILE}
        earlier = failed_tests.pop(path, [])
        names = [name for name in earlier if name not in ran and (is_partial or result.error)]
        names += dict.fromkeys(test.name for test in result.tests if test.failures)
        if result.error:
            names.append(ENTIRE_FILE)
        if names:
            failed_tests[path] = names
    # The cache is optional, so ignore errors.
    with suppress(OSError):
        write_atomically(_path(root), json.dumps(failed_tests).encode())


def _path(root: str) -> str:
    name = sha256(os.fsencode(os.path.abspath(root))).hexdigest()[:16]
    return os.path.join(cache_directory() or os.devnull, f"failed-tests-{name}")
