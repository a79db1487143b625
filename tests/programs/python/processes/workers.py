"""Processes written in Python."""

import asyncio
import queue
import threading

import trio

from meshrt.python import receive, send

ended = queue.Queue()
started = threading.Semaphore(0)


async def doubler(name):
    try:
        while True:
            who, n = await receive()
            if n == 0:
                raise ValueError("zero")
            await trio.sleep(0)
            send(who, f"{name}: {2 * n}")
    finally:
        ended.put("finally")


async def echo():
    while True:
        who, value = await receive()
        who.send((type(value).__name__, value))


def wait_for_ever():
    started.release()
    threading.Event().wait()


async def nap():
    try:
        started.release()
        await asyncio.sleep(3600)
    except asyncio.CancelledError:
        ended.put("CancelledError")
        raise


def how_it_ended():
    """Wait for a worker to exit, and return the value that it reported."""
    return ended.get(timeout=30)
