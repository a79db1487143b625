"""A program that finishes what it does when it is told to end: its processes are there until it
has."""

from threading import Event

import meshc.importer
from meshrt.python import Inbox, run

shop = meshc.importer.install("shop")
asked = Event()


def program() -> None:
    inbox = Inbox()
    shop.keep(inbox.pid)
    print(inbox.get(), flush=True)
    asked.wait()
    print("finished", shop.slow(1))


run(program, stop=asked.set)
