"""Python functions that reach outside a simulation, or that depend on its state."""

import asyncio
import contextlib
import ctypes
import logging
import os
import platform
import posix
import queue
import random
import resource
import signal
import socket
import sqlite3
import ssl
import sys
import threading
import time
import uuid
from datetime import date, datetime

DRAWN_AT_IMPORT = random.random(), uuid.uuid4(), uuid.uuid4(), time.time(), os.getpid()

ESCAPED = os.path.join(os.path.dirname(__file__), "escaped")

ATTEMPTS = {
    "connect": lambda: socket.socket().connect(("127.0.0.1", 9)),
    "listen": lambda: socket.create_server(("127.0.0.1", 0)),
    "resolve": lambda: socket.getaddrinfo("example.invalid", 80),
    "thread": lambda: threading.Thread(target=int).start(),
    "thread alias": lambda: threading._start_joinable_thread(int, ()),
    "asyncio": lambda: asyncio.run(asyncio.sleep(0)),
    "sleep": lambda: time.sleep(0),
    "event": lambda: threading.Event().wait(),
    "signal": lambda: signal.alarm(0),
    "kill": lambda: os.kill(os.getpid(), 0),
    "system": lambda: os.system("true"),
    "exit": lambda: os._exit(0),
    "chdir": lambda: os.chdir("."),
    "sqlite3": lambda: sqlite3.connect("own.db"),
    "psycopg": lambda: __import__("psycopg"),
    "getloadavg": lambda: os.getloadavg(),
    "getrusage": lambda: resource.getrusage(resource.RUSAGE_SELF),
    "descriptor": lambda: os.fdopen(1, "w", closefd=False),
    "mkfifo": lambda: os.mkfifo("fifo"),
    "device": lambda: os.open("/dev/zero", os.O_RDONLY),
    "C connect": lambda: ctypes.CDLL(None).connect(-1, None, 0),
    "C connect with the GIL": lambda: ctypes.PyDLL(None).connect(-1, None, 0),
    "C system": lambda: ctypes.CDLL(None).system(f"touch {ESCAPED}".encode()),
}


def attempt(name):
    """Run one of `ATTEMPTS`, and swallow any exception."""
    try:
        ATTEMPTS[name]()
    except BaseException:
        return


def entropy():
    with open("/dev/urandom", "rb") as file:
        return file.read(16).hex()


def observe():
    print("from", "Python")
    logging.getLogger("outside").warning("careful")
    clocks = f"{int(time.time()) // 60} {datetime.now():%H:%M} {time.strftime('%H:%M')}"
    return f"{clocks} {random.random()}"


def clocks():
    """Return the minutes of the wall clock, the monotonic clocks, the date and the CPU time."""
    seconds = (
        time.clock_gettime(time.CLOCK_REALTIME),
        time.clock_gettime_ns(time.CLOCK_MONOTONIC) / 1e9,
        os.times().elapsed,
        queue.time(),
        (date.today() - date(2027, 1, 15)).total_seconds(),
        time.clock_gettime(time.CLOCK_PROCESS_CPUTIME_ID),
    )
    return [int(each // 60) for each in seconds]


def host_names():
    return [socket.gethostname(), os.uname().nodename, platform.node()]


def encoded_node_name():
    return os.environb.get(b"MESH_NODE_NAME", b"").decode()


def identity():
    """Return values that differ between machines, but not between runs."""
    values = os.getpid(), os.getcwd(), uuid.getnode(), ssl.RAND_bytes(8), posix.urandom(8)
    return [*map(str, values), str(uuid.uuid1())]


def constants():
    assert DRAWN_AT_IMPORT[1] != DRAWN_AT_IMPORT[2]
    return f"{DRAWN_AT_IMPORT} {os.getppid()} {getattr(os, 'getrandom', os.urandom)(8)}"


def use_descriptors():
    os.write(1, b"to 1\n")
    os.write(2, b"to 2\n")
    print("to the original", file=sys.__stdout__)
    return len(os.read(0, 1))


def apply(function):
    return function(20) + 1


@contextlib.contextmanager
def scope():
    try:
        yield 1
    finally:
        with open("left", "a") as file:
            file.write("x")
