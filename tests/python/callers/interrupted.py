"""A host program that starts Mesh processes and sleeps until it is interrupted."""

from time import sleep

import meshc.importer
from meshrt.python import Inbox, run

shop = meshc.importer.install("shop")


def program() -> None:
    inbox = Inbox()
    shop.keep(inbox.pid)
    print(inbox.get(), flush=True)
    sleep(1000)


run(program)
