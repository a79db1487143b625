"""A temporary copy of the checkout, in which mutations are applied one at a time."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Literal, NamedTuple

from tests.mutations import pytest_server
from tests.mutations.entries import InvalidMutation, Mutation
from tests.mutations.pytest_server import Result

_NOT_COPIED = shutil.ignore_patterns(
    *(".git", ".venv*", ".programs", ".postgres", ".hypothesis", ".*_cache"),
    *("node_modules", "target"),
)


class Verdict(NamedTuple):
    """The result of checking one mutation."""

    status: Literal["detected", "survived", "error"]
    reason: str = ""


class Sandbox:
    """A copy of the checkout `root` in the new directory `copy`, which the caller removes."""

    def __init__(self, root: Path, copy: Path) -> None:
        shutil.copytree(root, copy, symlinks=True, ignore=_NOT_COPIED)
        self._copy = copy
        self._passing_tests: set[str] = set()
        # The path takes precedence over the installed checkout, also in a test's child processes.
        environment = {**os.environ, "PYTHONPATH": str(copy)}
        for name in ("PYTHONDONTWRITEBYTECODE", "PYTHONPYCACHEPREFIX", "PYTEST_ADDOPTS"):
            environment.pop(name, None)
        self._server = subprocess.Popen(
            [sys.executable, "-P", pytest_server.__file__],
            cwd=copy,
            env=environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )

    def check(self, mutation: Mutation, timeout: float) -> Verdict:
        """Run the mutation's test without and with the edit, for at most `timeout` seconds each."""
        path = self._copy / mutation.file
        try:
            mutated = mutation.mutated_source(self._copy)
            if path.suffix == ".py":
                compile(mutated, mutation.file, "exec", dont_inherit=True)
        except (InvalidMutation, SyntaxError) as error:
            return Verdict("error", f"invalid edit: {error}")
        if mutation.test not in self._passing_tests:
            result = self._run(mutation.test, timeout)
            if result.status != "passed":
                return Verdict("error", f"without the edit: {result.reason}")
            self._passing_tests.add(mutation.test)
        original = path.read_text(encoding="utf-8")
        _replace_source(path, mutated)
        try:
            result = self._run(mutation.test, timeout)
        finally:
            _replace_source(path, original)
        if result.status == "error" or _uses_missing_attribute(mutation, result.reason):
            return Verdict("error", f"with the edit: {result.reason}")
        if result.status == "passed":
            return Verdict("survived", "the test passes with the edit")
        return Verdict("detected", result.reason)

    def close(self) -> None:
        """Stop the server, and interrupt a `check` that another thread is running."""
        self._server.stdin.close()
        self._server.wait()
        self._server.stdout.close()

    def _run(self, test: str, timeout: float) -> Result:
        print(json.dumps({"test": test, "timeout": timeout}), file=self._server.stdin, flush=True)
        return Result(*json.loads(self._server.stdout.readline()))


def _uses_missing_attribute(mutation: Mutation, failure: str) -> bool:
    """Return whether the test failed only because the edit names an attribute that is gone."""
    missing = re.search(r"has no attribute '(\w+)'", failure)
    return bool(missing and f".{missing[1]}" in mutation.new and missing[1] not in mutation.old)


def _replace_source(path: Path, text: str) -> None:
    before = path.stat()
    path.write_text(text, encoding="utf-8")
    # The compiler caches nothing while its files are changing, which alone can fail a test.
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))
    # Python would reuse the bytecode of a text with the same size and time.
    for bytecode in path.parent.glob(f"__pycache__/{path.stem}.*.pyc"):
        bytecode.unlink()
