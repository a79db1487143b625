"""The step, the package, the output and the trace that Python code sees in a node and a worker."""

import asyncio
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from meshrt.python import NotInStep, current_step, fake_step
from tests.support import forking
from tests.support.project_files import write_files
from tests.support.trace_collector import Collector

BANK = """
pub struct Receipt do
  total :: Int
end

@entity service Account do
  fn init(_name :: String) -> Int = 0

  call Add(amount :: Int) :: Result<Receipt, String> do |total|
    if amount < 0 do
      (total, Err("negative"))
    else
      (total + amount, Ok(Receipt { total: total + amount }))
    end
  end

  cast Bump() do |total| total + 1 end
end

pub fn add_in_job(name :: String) -> Int do
  Job.await(Job.async(fn -> Account.add(name, 1) end)).unwrap().unwrap().total
end

pub fn go() -> Signal<Int> = Signal.of("go")
@workflow pub fn double(n :: Int) -> Int = n * 2
@workflow pub fn slow() = Workflow.sleep(1000000)
pub fn key() -> String = Workflow.idempotency_key()
"""

FLOWS = """
@python("work.run"OPTION) fn python(name :: String) -> String

@step(retries: 1) fn act(name :: String) -> String do
  let text = name.split("+").map(python).join(" ").replace(Workflow.idempotency_key("a"), "A")
  text.replace(Workflow.idempotency_key(), "KEY")
end
@step fn inner(name :: String) -> String = python(name)
@step fn outer(name :: String) -> String = inner(name)
@workflow fn flow(name :: String) -> String = if name == "swallow" do outer(name) else act(name) end

pub fn outcome(name :: String) -> String do
  "${Workflow.await(Workflow.start(name, flow, name), 100000)}"
end
"""

MAIN = """
from Flows import outcome

pub fn version() -> Int = 1

fn main() do
  for name in Env.args() do
    println(Trace.span("root", fn -> outcome(name) end))
  end
  exit(0)
end
"""

WORK = """
import contextvars, logging, os, sys, threading
from concurrent.futures import ThreadPoolExecutor

from meshrt.python import current_step
from till import version
from till.aio import bank as aio
from till.bank import Account, add_in_job, double, go, key, slow

logging.basicConfig(level=logging.INFO)

def run(name):
    return globals()[name]()

def error_of(function, *arguments, **options):
    try:
        function(*arguments, **options)
    except Exception as error:
        return type(error).__name__

def keys():
    step = current_step()
    assert step.attempt > 1
    return f"{step.attempt} {step.idempotency_key()} {step.idempotency_key('a')}"

def plain_key():
    return current_step().idempotency_key()

async def async_keys():
    return keys()

def swallow():
    return error_of(current_step().idempotency_key)

def calls():
    global old_context
    old_context = contextvars.copy_context()
    total = Account.add("ann", 5, id=current_step().idempotency_key()).total
    assert current_step().attempt > 1
    return f"{total} {double.start('d', 4).result(60000)} {key()}"

async def async_calls():
    run = await aio.double.start("e", 5)
    receipt = await aio.Account.add("bob", 1, id=current_step().idempotency_key())
    return f"{receipt.total} {await run.result(60000)}"

def without_ids():
    changes = [
        lambda: Account.add("eve", 1),
        lambda: Account.bump("eve"),
        lambda: add_in_job("eve"),
        lambda: slow.start("t").signal(go(), 1),
    ]
    return f"{' '.join(map(error_of, changes))} {Account.add('eve', 0).total}"

def in_other_thread():
    return ThreadPoolExecutor().submit(error_of, Account.add, "eve", 1).result()

def errors():
    return " ".join([
        error_of(Account.add, "ann", -1),
        error_of(double.start, "d", 5),
        error_of(double.handle("none").cancel),
        error_of(slow.start("s").result, 1),
        ThreadPoolExecutor().submit(error_of, current_step).result(),
    ])

def late():
    error = old_context.run(error_of, lambda: Account.add("ann", 1, id="late"))
    return f"{error} {Account.add('ann', 0).total}"

def stale():
    return old_context.run(error_of, current_step)

tenant = contextvars.ContextVar("tenant", default="none")

def set_tenant():
    tenant.set("ann")
    return "set"

get_tenant = tenant.get

def talk():
    assert sys.stdout.mode == "w"
    print("one", end=" ")
    thread = threading.Thread(target=print, args=["other"])
    thread.start()
    thread.join()
    print("line")
    print("rest", end=" ")
    logging.getLogger("app").info("news")
    logging.getLogger("app").debug("hidden")
    return "done"

def crash():
    print("last words")
    os._exit(3)

def traced():
    from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
    from opentelemetry.sdk.trace import TracerProvider
    from opentelemetry.sdk.trace.export import BatchSpanProcessor

    provider = TracerProvider()
    provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
    with provider.get_tracer("app").start_as_current_span("python"):
        return "done"
"""


def write_project(root: Path, option: str = "") -> None:
    files = {
        "mesh.toml": '[package]\nname = "till"\nversion = "0.1.0"\n',
        "bank.mpl": BANK,
        "main.mpl": MAIN,
        "flows.mpl": FLOWS.replace("OPTION", option and f", :{option}"),
        "work.py": WORK,
    }
    write_files(root, files)


def meshc(root: Path, command: str, **variables: str) -> subprocess.CompletedProcess[str]:
    done = forking.run(
        [
            *forking.meshc_with({"meshrt.durable.workflows.engine.attempt._FIRST_BACKOFF": 1}),
            *command.split(),
        ],
        cwd=root,
        env={**os.environ, "MESH_CORES": "1", "MESH_STORE": "sqlite:store.db", **variables},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0 and "meshrt" not in done.stderr, done.stdout + done.stderr
    return done


def test_fake_step_provides_the_key_and_the_attempt() -> None:
    async def read() -> tuple[str, int]:
        return current_step().idempotency_key(), current_step().attempt

    with fake_step("k", attempt=3) as step:
        assert asyncio.run(read()) == ("k", 3)
        assert step.idempotency_key("a") != step.idempotency_key("b")
    with pytest.raises(NotInStep, match="fake_step"):
        current_step()


@pytest.mark.parametrize("option", ["worker", "thread"])
def test_step_reads_its_keys_and_calls_the_project(tmp_path: Path, option: str) -> None:
    write_project(tmp_path, option)
    done = meshc(
        tmp_path,
        "run . -- keys async_keys calls async_calls errors late stale set_tenant+get_tenant "
        "get_tenant swallow",
        MESH_CRASH="full",
    )
    *lines, swallowed = done.stdout.splitlines()
    assert lines == [
        *["Ok(2 KEY A)"] * 2,
        "Ok(5 8 KEY)",
        "Ok(1 10)",
        "Ok(StringException IdReused RunNotFound RunTimeout NotInStep)",
        "Ok(CallRejected 5)",
        "Ok(NotInStep)",
        "Ok(set ann)",
        "Ok(none)",
    ]
    assert swallowed.startswith("Err(Blocked(") and "has no idempotency key" in swallowed
    assert "assert step.attempt > 1" in done.stderr


@pytest.mark.parametrize("option", ["worker", "thread"])
def test_change_without_an_id_is_rejected(tmp_path: Path, option: str) -> None:
    write_project(tmp_path, option)
    in_worker = option == "worker"
    lines = meshc(tmp_path, "run . -- without_ids" + " in_other_thread" * in_worker).stdout
    expected = "Ok(CallRejected CallRejected MeshPanic CallRejected 0)\n"
    assert lines == expected + "Ok(CallRejected)\n" * in_worker


@pytest.mark.slow
@pytest.mark.parametrize("option", ["process", "here", "trio", "asyncio, :thread"])
def test_every_option_sees_the_step(tmp_path: Path, option: str) -> None:
    write_project(tmp_path, option)
    done = meshc(tmp_path, "run . -- keys async_keys swallow async_calls")
    *keys, swallowed, called = done.stdout.splitlines()
    assert keys == ["Ok(2 KEY A)"] * 2 and "has no idempotency key" in swallowed
    assert ("remove `:here`" if option == "here" else "Ok(1 10)") in called


@pytest.mark.slow
def test_built_program_has_its_package(tmp_path: Path) -> None:
    root = tmp_path / "app"
    write_project(root)
    meshc(root, "build . --output program")
    for source in [*root.glob("*.mpl"), root / "mesh.toml"]:
        source.unlink()
    variables = {**os.environ, "MESH_STORE": "sqlite:store.db"}
    output = subprocess.check_output([root / "program", "calls"], cwd=root, env=variables)
    assert output == b"Ok(5 8 KEY)\n"


@pytest.mark.slow
@pytest.mark.parametrize("workers", ["auto", "always"])
def test_each_test_file_has_the_package(tmp_path: Path, workers: str) -> None:
    write_project(tmp_path)
    test = (
        'import Flows\ntest("a") do\n  assert_eq(Flows.outcome("async_calls"), "Ok(1 10)")\nend\n'
    )
    simulation = 'Sim.run(fn -> assert_eq(Flows.outcome("plain_key"), "Ok(KEY)") end)'
    files = {"a.test.mpl": test, "b.test.mpl": f'{test}test("b") do\n  {simulation}\nend\n'}
    write_files(tmp_path, files)
    assert (
        "warning" not in meshc(tmp_path, "test --sim-seeds 2", MESH_WORKERS=workers).stderr.lower()
    )


@pytest.mark.slow
def test_worker_prints_whole_lines_in_order_and_loses_none(tmp_path: Path) -> None:
    write_project(tmp_path)
    done = meshc(tmp_path, "run . -- talk crash")
    assert done.stdout.splitlines()[:4] == ["other", "one line", "rest Ok(done)", "last words"]
    labels = "workflow=Flows.flow workflow_run=talk workflow_step=Flows.act"
    assert f"[info] app: news {labels}\n" in done.stderr
    assert "hidden" not in done.stderr


@pytest.mark.external
@pytest.mark.parametrize("option", ["worker", "thread"])
def test_logs_and_spans_of_python_belong_to_the_step(tmp_path: Path, option: str) -> None:
    write_project(tmp_path, option)
    collector = Collector()
    settings = {"MESH_LOG": "app=info", "MESH_LOG_FORMAT": "json"}
    try:
        done = meshc(
            tmp_path, "run . -- talk traced", OTEL_EXPORTER_OTLP_ENDPOINT=collector.url, **settings
        )
    finally:
        collector.close()
    spans = {span.span_id.hex(): span for _, span in collector.spans}
    (record,) = (r for r in map(json.loads, done.stderr.splitlines()) if r["logger"] == "app")
    (own,) = (span for span in spans.values() if span.name == "python")
    assert (record["message"], record["workflow_run"]) == ("news", "talk")
    assert "act" in spans[record["span_id"]].name
    assert "act" in spans[own.parent_span_id.hex()].name


@pytest.mark.slow
@pytest.mark.parametrize("workers", ["auto", "always"])
def test_step_of_a_host_calls_the_package_under_its_name(tmp_path: Path, workers: str) -> None:
    write_project(tmp_path)
    (tmp_path / "work.py").write_text(WORK.replace("till", "renamed"))
    code = (
        "import meshc.importer as i; print(i.install('.', 'renamed').flows.outcome('async_calls'))"
    )
    variables = {**os.environ, "MESH_STORE": "sqlite:store.db", "MESH_WORKERS": workers}
    output = subprocess.check_output([sys.executable, "-c", code], cwd=tmp_path, env=variables)
    assert output == b"Ok(1 10)\n"


@pytest.mark.slow
def test_module_that_imports_the_package_loads_in_the_repl(tmp_path: Path) -> None:
    write_project(tmp_path)
    done = forking.run(
        [*forking.MESHC, "repl", "."],
        cwd=tmp_path,
        input='import Flows\nFlows.outcome("plain_key")\n',
        capture_output=True,
        text=True,
        check=False,
    )
    assert "Ok(KEY)" in done.stdout, done.stderr


@pytest.mark.slow
def test_module_that_imports_the_package_passes_the_check(tmp_path: Path) -> None:
    write_project(tmp_path)
    function = (
        "from till.bank import Receipt\ndef same(receipt: Receipt) -> Receipt: return receipt\n"
    )
    declaration = '@python("work.same") pub fn same(receipt :: Receipt) -> Receipt\n'
    write_files(tmp_path, {"work.py": WORK + function, "bank.mpl": BANK + declaration})
    assert meshc(tmp_path, "check --python .").stderr == ""
