"""Exceptions that are special to generators and tasks, or do not subclass `Exception`."""

import asyncio


class Own(BaseException):
    pass


def give(kind: str) -> None:
    if kind == "own":
        raise Own("x")
    if kind == "cancelled":
        raise asyncio.CancelledError("c")
    if kind == "stop":
        next(iter([]))
    if kind == "exit":
        raise GeneratorExit
