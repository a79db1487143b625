"""Python code that emits to a stream in a step and reads it, and the commands for its store."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from meshrt.python import Mismatch, StreamHandle, current_step, fake_step
from meshrt.python.conversion.convert import to_str
from meshrt.values.structs.workflows import Stream
from tests.support import forking
from tests.support.project_files import write_files

FLOWS = """
pub struct Token do
  text :: String
  at :: Int? = None
end

pub fn tokens() -> Stream<Token> = Stream.of("tokens")

@step @python("work.talk", :OPTION) fn talk()
@step @python("work.whisper", :ASYNC) fn whisper(stream :: Stream<Token>)

@workflow pub fn chat() do
  talk()
  whisper(tokens())
end
"""

MAIN = """
from Flows import chat, tokens

fn main() do
  for item in Workflow.read(Workflow.start("a", chat), tokens(), 0, 60000) do
    case item.unwrap() do
      (_, Emitted(token)) -> println(token.text)
      (_, reset) -> println("${reset}")
    end
  end
end
"""

WORK = """
from concurrent.futures import ThreadPoolExecutor

from meshrt.python import current_step
from talker.flows import Token, tokens

def talk():
    step = current_step()
    step.emit(tokens(), Token(f"attempt {step.attempt}"))
    if step.attempt == 1:
        raise ValueError("busy")

async def whisper(stream):
    step = current_step()
    await step.aemit(stream, Token("async", 7))
    ThreadPoolExecutor().submit(step.emit, tokens(), Token("thread")).result()
"""

READER = """
import asyncio

import meshc.importer
from meshrt.python import Reset, RunNotFound

meshc.importer.install(".", "talker")

from talker import flows
from talker.aio import flows as aio

events = list(flows.chat.handle("a").read(flows.tokens(), timeout=60_000))
assert [event for _, event in events[1:4]] == [
    Reset(1), flows.Token("attempt 2"), flows.Token("async", 7)
]

async def rest(after):
    return [pair async for pair in aio.chat.handle("a").read(aio.tokens(), after=after)]

assert asyncio.run(rest(events[2][0])) == events[3:]
try:
    asyncio.run(rest(1))
except RunNotFound as error:
    assert "the run `a` does not exist, or its stream `tokens` has no offset 1" in str(error)
    print("not found")
"""

EVENTS = "attempt 1\nReset(1)\nattempt 2\nasync\nthread\n"


def meshc(root: Path, command: str, store: str = "store.db") -> subprocess.CompletedProcess[str]:
    return forking.run(
        [
            *forking.meshc_with({"meshrt.durable.workflows.engine.attempt._FIRST_BACKOFF": 1}),
            *command.split(),
        ],
        cwd=root,
        env={**os.environ, "MESH_CORES": "1", "MESH_STORE": f"sqlite:{store}"},
        capture_output=True,
        text=True,
        check=False,
    )


def run_project(root: Path, option: str) -> None:
    flows = FLOWS.replace("OPTION", option).replace("ASYNC", option.replace("here", "thread"))
    manifest = '[package]\nname = "talker"\nversion = "0.1.0"\n'
    write_files(
        root, {"mesh.toml": manifest, "flows.mpl": flows, "main.mpl": MAIN, "work.py": WORK}
    )
    done = meshc(root, "run .")
    assert done.stdout == EVENTS, done.stderr


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Provide a project whose run has completed."""
    root = tmp_path_factory.mktemp("streams")
    run_project(root, "worker")
    return root


@pytest.mark.slow
@pytest.mark.parametrize("option", ["thread", "here"])
def test_python_code_emits_in_the_node(tmp_path: Path, option: str) -> None:
    run_project(tmp_path, option)


@pytest.mark.slow
def test_python_host_reads_typed_events(project: Path) -> None:
    done = subprocess.run(
        [sys.executable, "-c", READER],
        cwd=project,
        env={**os.environ, "XDG_CACHE_HOME": str(project), "MESH_STORE": "sqlite:store.db"},
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )
    assert done.stdout == "not found\n", done.stderr


@pytest.mark.slow
def test_show_lists_the_streams(project: Path) -> None:
    report = json.loads(meshc(project, "workflows show Flows.chat a --json").stdout)
    assert report["streams"] == [{"name": "tokens", "type": "Flows.Token", "events": 5}]


@pytest.mark.slow
def test_stream_survives_an_export(project: Path) -> None:
    assert meshc(project, "store export dump").returncode == 0
    assert meshc(project, "store import dump", "copy.db").returncode == 0
    assert meshc(project, "run .", "copy.db").stdout == EVENTS


@pytest.mark.slow
def test_verify_decodes_the_emitted_values(project: Path) -> None:
    done = meshc(project, "store verify")
    assert done.returncode == 0, done


def test_fake_step_checks_and_keeps_the_emitted_values() -> None:
    words = StreamHandle(Stream("words", "String"), to_str, str)
    with fake_step() as step:
        current_step().emit(words, "a")
        with pytest.raises(Mismatch):
            step.emit(words, 1)
    assert step.emitted == [(words, "a")]
