"""The failure of Mesh tests and of the fixtures with nodes on Windows."""

from collections.abc import Iterator

import pytest

lazy from meshrt.system.platforms import NeedsPosix, require_posix


def fail_without_posix(feature: str) -> None:
    """Fail the running test or fixture on Windows, without a traceback."""
    try:
        require_posix(feature)
    except NeedsPosix as error:
        raise pytest.fail.Exception(error.message, pytrace=False) from None


class UnsupportedFile(pytest.File):
    """A file with one test that fails. An error of collection would stop the Python tests too."""

    def collect(self) -> Iterator[pytest.Item]:
        """Yield the test."""
        yield _UnsupportedTest.from_parent(self, name="tests")


class _UnsupportedTest(pytest.Item):
    def runtest(self) -> None:
        fail_without_posix("a Mesh test")
