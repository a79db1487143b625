"""The sample `jobs`: its size, and its behaviour on two nodes with a client."""

import shutil
from contextlib import closing
from pathlib import Path

import pytest

from tests.docs.code_blocks import blocks_of
from tests.docs.samples import SAMPLES
from tests.docs.shell import Shell
from tests.support.free_ports import free_ports

_SAMPLE = SAMPLES / "jobs"

_DRIVER = """
import os, time
from pathlib import Path
from meshrt.python import MeshError, connect
import jobs
from tasks import engine

def query(sql):
    with engine.begin() as db:
        result = db.exec_driver_sql(sql)
        return result.all() if result.returns_rows else None

def effects(where):
    return query(f"SELECT * FROM effects WHERE {where} ORDER BY started")

def until(condition):
    deadline = time.monotonic() + 90
    while not condition():
        assert time.monotonic() < deadline, effects("true")
        time.sleep(0.1)

query(Path("schema.sql").read_text())
connect(os.environ["ADDRESS"], cookie=os.environ["MESH_CLUSTER_COOKIE"], timeout=60_000)
jobs.schedule("cron", "sync", "0 0 1 1 *")
with engine.connect() as db:
    jobs.enqueue(db, "undone", "a")
    db.rollback()
with engine.begin() as db:
    for number in range(12):
        # The first two hold the slots while the others join the queue, also on a busy machine.
        jobs.enqueue(db, "big", f"b{number}", 5000 if number < 2 else 400)
    jobs.enqueue(db, "big", "urgent", 400, priority=1)
    jobs.enqueue(db, "small", "corrupt")
    jobs.enqueue(db, "late", "a", delay=3_600_000)
    for number in range(3):
        jobs.enqueue(db, "images", f"{number}.png")
jobs.debounce("typist", "index", 3_600_000, "first")
jobs.debounce("typist", "index", 1, "last")
exec(Path("example.py").read_text())
until(lambda: len(effects("true")) == 13 + 2 * 4 + 1 and jobs.runs("small")[0][2])
big = effects("tenant = 'big'")
assert max(sum(b.started <= a.started < b.ended for b in big) for a in big) == 2
assert [row.name for row in big].index("urgent") < 8
assert {(row.kind, row.role) for row in effects("true")} == {("extract", ""), ("embed", "gpu")}
assert [row.name for row in effects("tenant = 'typist'")] == ["last"]
assert jobs.runs("small") == [("small/corrupt", "Completed", True)]
assert (jobs.runs("undone"), jobs.runs("late")) == ([], [("late/a", "Waiting", False)])
assert len(jobs.process.schedules("", 9)) == 1
jobs.unschedule("cron", "sync")
assert not jobs.process.schedules("", 9)
print("passed")
"""


def test_sample_has_at_most_50_lines() -> None:
    """Blank lines, comments and the application's own code do not count."""
    text = "".join((_SAMPLE / name).read_text() for name in ("work/main.mpl", "jobs.py"))
    lines = [line.strip() for line in text.splitlines()]
    assert len([line for line in lines if line and not line.startswith("#")]) <= 50


@pytest.mark.external
def test_jobs_keep_their_transactions_limits_and_roles(tmp_path: Path, postgres: str) -> None:
    pytest.importorskip("sqlalchemy")
    shutil.copytree(_SAMPLE, tmp_path, dirs_exist_ok=True, ignore=shutil.ignore_patterns(".*"))
    blocks = {block.language: block.text for block in blocks_of(_SAMPLE / "README.md")}
    files = {"schema.sql": blocks["sql"], "example.py": blocks["python"], "driver.py": _DRIVER}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    cpu, gpu = free_ports(2)
    with closing(Shell(tmp_path)) as shell:
        shell.environment |= {"MESH_STORE": postgres, "MESH_CLUSTER_COOKIE": "0123456789abcdef" * 2}
        roles = "MESH_NODE_ROLES=gpu MESH_NODE_ROLES_ONLY=1 MESH_WORKFLOW_SLOTS=1"
        for port, settings in (cpu, ""), (gpu, roles):
            node = f"MESH_NODE_NAME=n{port}@127.0.0.1:{port} MESH_CLUSTER_PORT={port}"
            shell.run(f"{node} MESH_PEERS=n{cpu}@127.0.0.1:{cpu} {settings} meshc run work &")
        assert shell.run(f"ADDRESS=127.0.0.1:{cpu} python driver.py").endswith("passed\n")
