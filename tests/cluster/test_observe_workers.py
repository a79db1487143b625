"""The workers of a node in `meshc observe`. `tests/web/test_dashboard_page.py` has their page."""

import re
import sys
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.cluster.observe_command import observe, observed
from tests.cluster.store_cluster import wait_until

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "busy_workers"


@pytest.mark.skipif(sys.platform != "linux", reason="needs /proc")
def test_workers_are_listed_with_their_calls_cpu_and_memory() -> None:
    with killing_programs():
        node = Program(PROGRAM, MESH_CORES="2")
        name = node.match("up (.*)")[1]
        node.expect("holding")
        wait_until(lambda: observed(name)["workers"][0]["cpu"] > 0, "the worker's CPU usage")
        text = observe(name).stdout
        assert re.search(r"\n\d+ +Python process +1 +\d+% +2\d\d\.\d MiB\n", text), text

        def has_job_worker() -> bool:
            node.write("")
            node.expect("mapped")
            return any(worker["kind"] == "job" for worker in observed(name)["workers"])

        wait_until(has_job_worker, "a worker for jobs")
