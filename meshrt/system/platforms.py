"""The error for features that Windows lacks. docs/topics/deployment.md lists them."""

import sys

from meshrt.values.panic import Panic


class NeedsPosix(Panic):
    """The panic of a feature that needs `fork`, signals or the file system rules of POSIX."""


def require_posix(feature: str) -> None:
    """Raise `NeedsPosix` on Windows. `feature` is the subject of the message, in the singular."""
    if sys.platform == "win32":
        raise NeedsPosix(
            f"{feature} needs Linux or macOS, so on Windows run it in WSL "
            "(https://learn.microsoft.com/windows/wsl/install)"
        )
