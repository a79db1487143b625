"""Functions that fail, for the tests of error trackers."""

import ctypes
from pathlib import Path

from meshrt.python import current_step


class Declined(ValueError):
    pass


def charge() -> int:
    try:
        return {"ann": 1}["bob"]
    except KeyError as error:
        raise Declined("no credit at postgres://ann:secret@db") from error


async def charge_later() -> int:
    return charge()


def flaky() -> int:
    return charge() if current_step().attempt < 3 else 0


def segfault() -> int:
    return len(ctypes.string_at(0))


def segfault_once() -> int:
    try:
        Path("crashed").touch(exist_ok=False)
    except FileExistsError:
        return 0
    return segfault()
