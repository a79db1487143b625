"""`meshrt.python.Retry`, with which the Python code of a step asks for another attempt."""

import json
import os
import pickle
from datetime import datetime, timedelta
from pathlib import Path

import pytest

from meshrt.python import Mismatch, Retry
from tests.support.forking import meshc
from tests.support.project_files import write_files

PROVIDER = """
from meshrt.python import Retry, current_step

def fetch():
    if current_step().attempt == 1:
        raise Retry("status 503", delay=0)
    raise Retry("status 429", delay=3_600_000)

async def fetch_async():
    fetch()
"""

MAIN = """
@python("provider.fetch", :worker) fn in_worker() -> String ! String
@python("provider.fetch_async", :worker) fn in_loop() -> String
@python("provider.fetch", :thread) fn in_node() -> String ! String

@step fn fetch(place :: String) -> String do
  case place do
    "worker" -> in_worker().unwrap_or("caught")
    "loop" -> in_loop()
    "node" -> in_node().unwrap_or("caught")
    _ -> Workflow.retry("status 429", delay: 60 * 60000)
  end
end

@workflow fn flow(place :: String) = fetch(place)

fn until_limited(run :: Run<String>) do
  let status = Workflow.status(run).unwrap()
  if status.error != "status 429" and status.state != Completed do
    Timer.sleep(20)
    until_limited(run)
  end
end

fn main() do
  for place in ["worker", "loop", "node", "mesh"] do
    until_limited(Workflow.start(place, flow, place))
  end
  exit(0)
end
"""


@pytest.mark.slow
def test_retry_sets_the_due_time_wherever_it_is_raised(tmp_path: Path) -> None:
    write_files(tmp_path, {"provider.py": PROVIDER, "main.mpl": MAIN})
    environment = {**os.environ, "MESH_STORE": "sqlite:store.db"}
    done = meshc(["run", "."], tmp_path, environment)
    assert (done.returncode, "panic" in done.stderr) == (0, False), done.stderr
    for place in "worker", "loop", "node", "mesh":
        shown = meshc(["workflows", "show", "flow", place, "--json"], tmp_path, environment)
        run = json.loads(shown.stdout)
        since, due = (datetime.fromisoformat(run[field]) for field in ("since", "due"))
        assert (run["error"], due - since) == ("status 429", timedelta(hours=1))


def test_retry_checks_its_delay_and_survives_pickling() -> None:
    copy = pickle.loads(pickle.dumps(Retry("busy", timedelta(seconds=2))))
    assert (str(copy), copy.delay) == ("busy", 2000)
    with pytest.raises(Mismatch, match="whole milliseconds"):
        Retry("busy", delay=1.5)  # type: ignore[arg-type]
    with pytest.raises(ValueError, match="but it is -1"):
        Retry("busy", delay=-1)
