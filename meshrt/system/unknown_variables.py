"""Warnings about the `MESH_` variables that are not settings, most of which are misspelt."""

import re
from collections.abc import Iterable
from difflib import get_close_matches

from meshrt.system.terminal import safe_line

# The names, without the prefix, that are set for other readers.
_FOREIGN = re.compile(
    # The development scripts and the test suite.
    r"UPDATE|SEEDS|CODE_SERVER|(TEST|BENCH)(_\w+)?"
    # The native Mesh compiler.
    r"|RT_LIB_PATH"
    # Kubernetes and Docker, for each Service or link whose name starts with `mesh`.
    r"|(\w+_)?(SERVICE_(HOST|PORT(_\w+)?)|PORT_\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?)"
)

_reported: set[str] = set()


def new_warnings(undeclared: list[str], declared: Iterable[str], prefix: str) -> list[str]:
    """Return a warning for each unknown name in `undeclared` that has not had one yet.

    The warnings suggest a similar name from `declared`. They omit the value, which may be a secret.
    """
    # The common prefix would make all names look similar.
    candidates = [name.removeprefix(prefix) for name in declared if name.startswith(prefix)]
    warnings = []
    for name in undeclared:
        suffix = name.removeprefix(prefix)
        is_service = name.endswith("_PORT") and f"{name[:-4]}SERVICE_HOST" in undeclared
        if name in _reported or is_service or _FOREIGN.fullmatch(suffix):
            continue
        _reported.add(name)
        warning = f"unknown environment variable {safe_line(name)}"
        if similar := get_close_matches(suffix.upper(), candidates, 1):
            warning += f"; did you mean {prefix}{similar[0]}?"
        warnings.append(warning)
    return warnings
