"""Python functions that defeat a simulation."""

import signal


def die() -> None:
    signal.raise_signal(signal.SIGKILL)


def noise() -> str:
    with open("/dev/urandom", "rb") as source:
        return source.read(16).hex()
