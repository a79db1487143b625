"""The error of a client whose optional package is missing."""

from meshrt.system.extras import install_command
from meshrt.values import Err, Variant


def missing_package(function: str, error: ImportError) -> Variant:
    """Return the `Err` of `function` if `error` concerns `websockets`. Otherwise raise `error`."""
    if (error.name or "").partition(".")[0] != "websockets":
        raise error
    return Err(f"{function} needs websockets 17.4 or later: {install_command('websocket')}")
