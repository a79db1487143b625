"""Python functions that reach outside a simulation, or that depend on its state."""

import asyncio
import contextlib
import logging
import os
import random
import signal
import socket
import sqlite3
import threading
import time
from datetime import datetime

ATTEMPTS = {
    "connect": lambda: socket.socket().connect(("127.0.0.1", 9)),
    "listen": lambda: socket.create_server(("127.0.0.1", 0)),
    "resolve": lambda: socket.getaddrinfo("example.invalid", 80),
    "thread": lambda: threading.Thread(target=int).start(),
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


def apply(function):
    return function(20) + 1


@contextlib.contextmanager
def scope():
    try:
        yield 1
    finally:
        with open("left", "a") as file:
            file.write("x")
