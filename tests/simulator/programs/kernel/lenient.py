"""Python code that hides the failures of its callback."""

from contextlib import suppress


def swallow(function):
    with suppress(BaseException):
        function()
