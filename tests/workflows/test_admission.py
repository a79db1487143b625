"""Real programs that start on a store with the runs of another build."""

import os
from functools import partial
from pathlib import Path
from subprocess import CompletedProcess

import pytest

from tests.support import forking

PROGRAM = """
@entity service Starts do
  fn init() = 0

  call Add() :: Int do |count|
    (count + 1, count + 1)
  end
end

let starts = Starts.add()
let subject = ["old"].join("")

@step fn mail(text :: String) = println(text)

@workflow fn order() do
  mail(subject)
  Workflow.sleep(86400000)
end

fn main() do
  Workflow.start("${starts}", order)
end
"""


def run(folder: Path, store: str, source: str, command: str = "run") -> CompletedProcess[str]:
    (folder / "main.mpl").write_text(source)
    return forking.meshc([command, "main.mpl"], folder, os.environ | {"MESH_STORE": store})


@pytest.mark.parametrize("kind", ["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def test_build_is_checked_again_after_a_let_that_uses_the_store(
    tmp_path: Path, kind: str, request: pytest.FixtureRequest
) -> None:
    store = f"sqlite:{tmp_path}/store.db" if kind == "sqlite" else request.getfixturevalue(kind)
    assert run(tmp_path, store, PROGRAM).stdout == "old\n"
    changed = PROGRAM.replace('"old"', '"new"')
    refused = run(tmp_path, store, changed)
    assert (refused.returncode, refused.stdout) == (1, "")
    assert "main.mpl:16: operation 1" in refused.stderr and "accept_arguments" in refused.stderr
    assert "accept_arguments" in run(tmp_path, store, changed, "compat").stdout
    repaired = changed.replace(
        "mail(subject)", "Workflow.accept_arguments(fn -> mail(subject) end)"
    )
    assert run(tmp_path, store, repaired).stdout == "new\n"
    rollback = run(tmp_path, store, PROGRAM, "compat")
    assert rollback.returncode == 3 and "such runs are blocked" in rollback.stdout


@pytest.mark.slow
def test_body_that_loops_in_the_check_does_not_hang_the_start(tmp_path: Path) -> None:
    store = f"sqlite:{tmp_path}/store.db"
    source = PROGRAM.replace("let starts = Starts.add()", "").replace("starts}", "Starts.add()}")
    run(tmp_path, store, source)
    loop = '  while Workflow.id() == "1" do\n    ()\n  end\n  mail(subject)'
    assert run(tmp_path, store, source.replace("  mail(subject)", loop)).stdout == "old\n"


JOBS = """
@step fn deliver(n :: Int) = println("old ${n}")

@workflow fn job(n :: Int) do
  deliver(n)
  Workflow.sleep(86400000)
end

fn main() = ()
"""

# A program does not exit by itself while a run is queued.
QUEUE = """main() do
  let run = Workflow.start("a", job, 7)
  while not Workflow.status(run).unwrap().error.contains("is paused") do
    Timer.sleep(10)
  end
  panic("queued")
end"""


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def test_paused_step_can_be_renamed_and_then_get_a_parameter(
    tmp_path: Path, kind: str, request: pytest.FixtureRequest
) -> None:
    store = f"sqlite:{tmp_path}/store.db" if kind == "sqlite" else request.getfixturevalue(kind)
    environment = os.environ | {"MESH_STORE": store}
    operate = partial(forking.meshc, directory=tmp_path, environment=environment)
    run(tmp_path, store, JOBS.replace("= ()", '= Workflow.status(Workflow.handle("a", job))'))
    assert operate(["workflows", "pause", "deliver"]).returncode == 0
    assert "queued" in run(tmp_path, store, JOBS.replace("main() = ()", QUEUE)).stderr
    renamed = JOBS.replace("deliver", "delivers").replace("old", "new")
    assert run(tmp_path, store, renamed, "compat").returncode == 0
    assert operate(["workflows", "unpause", "deliver"]).returncode == 0
    assert run(tmp_path, store, renamed).stdout == "new 7\n"
    extended = renamed.replace("Int) =", "Int, _text :: String) =").replace("(n)", '(n, "a")')
    refused = run(tmp_path, store, extended)
    assert refused.returncode == 1 and "accept_arguments" in refused.stderr
    call = 'delivers(n, "a")'
    accepted = extended.replace(call, f"Workflow.accept_arguments(fn -> {call} end)")
    assert run(tmp_path, store, accepted, "compat").returncode == 0
    assert run(tmp_path, store, accepted).returncode == 0
