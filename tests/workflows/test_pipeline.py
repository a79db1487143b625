"""A small version of the pipeline of real Python libraries. `pipeline` has the assertions."""

from pathlib import Path

import pytest

from meshrt.system.settings import LEASE_MS
from tests.workflows import pipeline


@pytest.mark.external
def test_bad_jobs_block_only_their_own_runs(tmp_path: Path) -> None:
    settings = {"MESH_CORES": "1", "MESH_WORKER_MAX_MB": "300"}
    with pipeline.Reports.running(tmp_path, None, LEASE_MS.default / 1000, **settings) as cluster:
        pipeline.bad_jobs(cluster, 20, megabytes=5)
