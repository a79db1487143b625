"""Two web applications that are clients. `POST /KEY/TOKEN` appends the token to a journal."""

import os

import meshc.importer
from meshrt.python import connect
from tests.clients.journal_cluster import CALL_TIMEOUT, JOURNAL

PAUSE = 10
"""The milliseconds that each turn takes."""

meshc.importer.install(JOURNAL)
connect(os.environ["CLUSTER"], timeout=CALL_TIMEOUT)
