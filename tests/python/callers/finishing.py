"""A host program that shuts down gracefully. Its Mesh processes run until it returns."""

from threading import Event

import meshc.importer
from meshrt.python import Inbox, run

shop = meshc.importer.install("shop")
stop_requested = Event()


def program() -> None:
    inbox = Inbox()
    shop.keep(inbox.pid)
    print(inbox.get(), flush=True)
    stop_requested.wait()
    print("finished", shop.slow(1))


run(program, stop=stop_requested.set)
