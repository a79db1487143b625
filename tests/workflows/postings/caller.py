"""A client that starts runs in its transactions: `caller.py LIBRARY`.

For each line `ID ENDING`, a thread inserts a row into `orders` and starts a run. It prints
`open ID`, ends the transaction as told, and prints `closed ID`. The ending `hold` commits only at
the end of the input.
"""

import os
import random
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from threading import Event

from libraries import connected

import meshc.importer

meshc.importer.install(Path(__file__).parent)

from postings import fulfil  # noqa: E402

LIBRARY = sys.argv[1]
released = Event()


class Rollback(Exception):
    pass


def transact(id, ending):
    try:
        with connected(LIBRARY) as (db, execute, begin), suppress(Rollback), begin():
            execute(f"INSERT INTO orders VALUES ('{id}')")
            fulfil.start(id, random.choice(("mesh", LIBRARY)), transaction=db)
            os.write(1, f"open {id}\n".encode())
            time.sleep(random.uniform(0, 0.2))
            if ending == "hold":
                released.wait()
            elif ending == "rollback":
                raise Rollback
    except Exception as error:
        os.write(1, f"closed {id} {error!r}\n".encode())
    else:
        os.write(1, f"closed {id} ok\n".encode())


with ThreadPoolExecutor(8) as threads:
    for line in sys.stdin:
        threads.submit(transact, *line.split())
    released.set()
