"""Which tests have failed the last time they were run, for `--failed` and `--watch`."""

from __future__ import annotations

import json
import os
from collections.abc import Sequence
from hashlib import sha256

from meshc.build.cache import directory
from meshc.cli.testing.results import FileResult

Failed = dict[str, list[str]]
"""The names of failed tests by the absolute paths of their files. `WHOLE` stands for a file that
has not been run to its end."""

WHOLE = ""


def load_failed(root: str) -> Failed:
    """The failed tests of the project in the directory `root`; none if nothing is known."""
    try:
        with open(_path(root), encoding="utf-8") as file:
            known: Failed = json.load(file)
            return known
    except (OSError, ValueError):
        return {}


def save_failed(root: str, results: Sequence[FileResult]) -> None:
    """Keep what has failed. Tests that were not run now are as they were."""
    known = load_failed(root)
    for result in results:
        path = os.path.abspath(result.file)
        ran = {test.name for test in result.tests} | {WHOLE}
        names = [name for name in known.pop(path, []) if name not in ran]
        names += dict.fromkeys(test.name for test in result.tests if test.failures)
        if result.error:
            names.append(WHOLE)
        if names:
            known[path] = names
    path = _path(root)
    try:
        with open(f"{path}.{os.getpid()}", "w", encoding="utf-8") as file:
            json.dump(known, file)
        os.replace(file.name, path)
    except OSError:
        # As good as nothing known: then all tests are run.
        return


def _path(root: str) -> str:
    name = sha256(os.fsencode(os.path.abspath(root))).hexdigest()[:16]
    return os.path.join(directory() or os.devnull, f"failed-tests-{name}")
