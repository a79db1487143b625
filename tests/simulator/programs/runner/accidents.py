"""Python functions that defeat a simulation."""

import posix
import threading


def die() -> None:
    posix._exit(7)


def noise() -> str:
    with open("/dev/urandom", "rb") as source:
        return source.read(16).hex()


def block() -> None:
    lock = threading.Lock()
    with lock:
        lock.acquire()
