"""The run mode: the way in which Mesh code was started in this OS process."""

from __future__ import annotations


class RunMode:
    """Flags that are set at start-up, and keep their values for the life of the OS process.

    Attributes:
        is_standalone: Whether the OS process is a Mesh program, and not a Python host.
        is_hosted: Whether a Python program has imported a Mesh package.
        is_supervised: Whether the OS process is a node of the launcher, which handles a second
            signal.
    """

    __slots__ = ("is_hosted", "is_standalone", "is_supervised")

    def __init__(self) -> None:
        self.is_standalone = False
        self.is_hosted = False
        self.is_supervised = False


RUN_MODE = RunMode()
