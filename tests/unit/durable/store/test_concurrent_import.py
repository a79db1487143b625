"""The PostgreSQL store and `Pool.open` can both import psycopg, each in its own thread."""

import subprocess
import sys

import pytest

# The second import starts while the first is in the middle of the package's `__init__`.
SCRIPT = """
import sys, threading
from meshrt.sql.postgres.lazy_open import _load

second = threading.Thread(target=_load)

def start_second(event, arguments):
    if event == "import" and arguments[0] == "psycopg.pq" and second.ident is None:
        second.start()
        second.join(0.2)

sys.addaudithook(start_second)
import meshrt.durable.store.postgres.connection
second.join()
"""


@pytest.mark.external
def test_store_and_pool_can_import_psycopg_at_the_same_time() -> None:
    pytest.importorskip("psycopg")
    ran = subprocess.run(
        [sys.executable, "-c", SCRIPT], capture_output=True, text=True, check=False
    )
    assert (ran.returncode, ran.stderr) == (0, "")
