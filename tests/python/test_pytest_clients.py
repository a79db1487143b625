"""The pytest plugin, with an application that is a client of a cluster."""

import re
import socket
import sys
from pathlib import Path
from types import ModuleType

import pytest

from meshc.pytest_plugin.node_main import StartFailed, find_setup
from tests.python.pytest_runs import run
from tests.support.project_files import write_files

APPLICATION = {
    "app/main.mpl": """\
let secret = Env.get("SECRET_OF_THE_SERVER", "").to_int().expect("the secret is not set")

@entity service Counter do
  fn init(_key :: Int) = 0

  call Next() :: Int do |count|
    (count + 1, count + 1)
  end
end

service Till do
  fn init() = 7

  call Cash() :: Int do |cash|
    (cash, cash)
  end
end

pub fn open_till() do
  println("this is not the name of a node")
  Global.register("till", Till.start())
end

@step @python("os.getppid") fn parent_pid() -> Int

@workflow pub fn parent_of_step() -> Int = parent_pid()

pub fn dial() -> Bool = Node.start_client_from_env().is_ok()
""",
    "conftest.py": """\
import os

import meshc.importer
from meshrt.python import connect

meshc.importer.install("app")
ADDRESS = os.environ["MESH_CONNECT"]
connect()
connect(ADDRESS, cookie="the real cookie")
""",
}

IN_MEMORY = """\
import os

import pytest
from app import Counter, dial
from conftest import ADDRESS
from meshrt.python import ClusterUnreachable, NotConnected, connect, disconnect

def assert_refused():
    with pytest.raises(NotConnected, match="Add the fixture `mesh`"):
        Counter.next(1)

@pytest.fixture(scope="module")
def lifespan():
    connect(ADDRESS)

def test_before():
    assert_refused()
    assert not dial()

@pytest.mark.parametrize("repetition", range(2))
def test_with_fixture(lifespan, mesh, repetition):
    connect(ADDRESS)
    assert dial()
    assert Counter.next(1) == 1
    assert ".invalid" in os.environ["MESH_CONNECT"]
    disconnect()

def test_only_connect_remains(monkeypatch):
    assert os.environ["MESH_CONNECT"] == ADDRESS
    monkeypatch.delenv("MESH_CONNECT")
    assert_refused()

def test_only_the_variable_remains():
    disconnect()
    assert_refused()

def test_own_nodes():
    connect("cluster.invalid", cookie="the real cookie")
    assert_refused()
    with pytest.raises(ClusterUnreachable):
        connect("127.0.0.1:1", cookie="the cookie of the test", timeout=1)
    disconnect()
"""

SIMULATION = """\
fn dial() do
  case Node.start_client("a:4370", "cookie") do
    Ok(_) -> ()
    Err(reason) -> Sim.note("error", "${reason.contains("cannot reach")}")
  end
end

test("a simulated client dials") do
  Sim.run(fn ->
    Sim.start("b", %{}, dial)
    Sim.eventually("an error", 60000, fn -> Sim.history("error").length() == 1 end)
    assert_eq(Sim.history("error").map(fn ((_, text)) -> text end), ["true"])
  end)
end
"""

PRICES = """\
service Prices do
  fn init() = 450

  call Quote(count :: Int) :: Int do |cents|
    (cents, cents * count)
  end
end

pub fn prices() -> Name<Prices> = Name.of("prices")

supervisor Services do
  backoff: 100
  max_backoff: 2000
  max_restarts: 100
  child prices do
    start: fn -> Singleton.start(prices(), fn -> Prices.start() end) end
  end
end

pub fn open_prices() do
  spawn(Services)
  ()
end
"""

REAL_NODES = """\
import os
from contextlib import suppress

import pytest
from app import Counter, Till, dial, parent_of_step, prices
from conftest import ADDRESS
from meshrt.python import CallInDoubt, CallUnavailable, NotConnected, connect, disconnect

os.environ["SECRET_OF_THE_SERVER"] = "1"

def test_client(mesh_client):
    with pytest.raises(NotConnected, match="mesh_client.start"):
        Counter.next(1)
    names = mesh_client.start("app", 2, setup="open_till")
    connect(ADDRESS)
    disconnect()
    assert dial()
    assert Till.named("till").cash() == 7
    assert Counter.next(1, timeout=60_000) == 1
    # The step runs in a worker, and not in a node, which is a child of this process.
    assert parent_of_step.start("run").result(60_000) != os.getpid()
    names.remove(gateway := mesh_client.gateway())
    mesh_client.kill(gateway)
    assert Counter.next(1, timeout=60_000) == 2
    assert [mesh_client.gateway()] == mesh_client.nodes() == names

def quote(count):
    # A request is in doubt until the client notices a failure. The lease then has to expire.
    for _ in range(60):
        with suppress(CallInDoubt, CallUnavailable):
            return prices.Prices.named("prices").quote(count)

def test_singleton_survives_its_node(mesh_client):
    (first,) = mesh_client.start("app", setup=prices.open_prices)
    assert quote(1) == 450
    mesh_client.start("app", setup="open_prices")
    mesh_client.kill(first)
    assert quote(2) == 900

def test_node(mesh_cluster):
    connect(ADDRESS)
    assert Counter.next(1) == 1

def test_afterwards():
    with pytest.raises(NotConnected, match="Add the fixture `mesh`"):
        Counter.next(1)
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "count"),
    [
        pytest.param({"test_app.py": IN_MEMORY}, 6, id="in_memory"),
        pytest.param(
            {"test_app.py": REAL_NODES, "app/dial.test.mpl": SIMULATION, "app/prices.mpl": PRICES},
            5,
            id="real_nodes",
            marks=pytest.mark.slow,
        ),
    ],
)
def test_application_under_test_never_reaches_its_cluster_or_store(
    files: dict[str, str], count: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write_files(tmp_path, APPLICATION | files)
    with socket.create_server(("127.0.0.1", 0)) as cluster:
        monkeypatch.setenv("MESH_CONNECT", f"127.0.0.1:{cluster.getsockname()[1]}")
        monkeypatch.setenv("MESH_CLUSTER_COOKIE", "the real cookie")
        monkeypatch.setenv("MESH_STORE", "sqlite:real.db")
        output = run(tmp_path, "--mesh-sim-seeds", "1")
        assert f"= {count} passed =" in output, output
        cluster.setblocking(False)
        with pytest.raises(BlockingIOError):
            cluster.accept()
    assert not (tmp_path / "real.db").exists()


SERVER_ONLY = {
    "app/main.mpl": """\
@python("a_package_of_the_server.pay") fn pay() -> Int

let secret = Env.get("SECRET_OF_THE_SERVER", "").to_int().expect("the secret is not set")

let step = 2

@entity service Counter do
  fn init(_key :: Int) = 0

  call Next() :: Int do |count|
    (count + step, count + step)
  end

  call Secret() :: Int do |count|
    (count, secret)
  end
end

@step fn read_secret() -> Int = secret

@workflow pub fn total() -> Int = step + read_secret() + Counter.next(1)
""",
    "test_app.py": """\
import meshc.importer

app = meshc.importer.install("app")

def test_unused_settings(mesh):
    assert app.Counter.next(1) == 2

def test_missing_setting(mesh):
    app.Counter.secret(1)

def test_workflow(mesh, monkeypatch):
    monkeypatch.setenv("SECRET_OF_THE_SERVER", "10")
    assert app.total.start("a").result(60_000) == 14

def test_nodes(mesh_client):
    mesh_client.start("app")
""",
}


@pytest.mark.slow
def test_only_real_nodes_need_the_whole_environment_of_the_server(tmp_path: Path) -> None:
    write_files(tmp_path, SERVER_ONLY)
    output = run(tmp_path, "--tb=short")
    assert "= 2 failed, 2 passed =" in output, output
    assert "the secret is not set" in output
    assert "failed to start: there is no Python package `a_package_of_the_server`" in output
    # The log record of the crash has an exception, but only with Mesh frames.
    assert not re.search(r'File ".*\.py"', output)


def test_setup_is_a_function_of_any_module(monkeypatch: pytest.MonkeyPatch) -> None:
    sources = {
        "shop": "def both(): return 'main'",
        "shop.tax_rate": "def both(): return 'tax'\ndef twice(): ...\ndef only(): return 'only'",
        "shop.till": "def twice(): ...\ndef needs(cents): ...",
        "shop.aio.tax_rate": "def only(): ...",
    }
    for name, source in sources.items():
        monkeypatch.setitem(sys.modules, name, ModuleType(name))
        exec(source, vars(sys.modules[name]))
    shop = sys.modules["shop"]
    names = "both", "Main.both", "TaxRate.both", "tax_rate.both", "only"
    assert [find_setup(shop, name)() for name in names] == ["main", "main", "tax", "tax", "only"]
    for name, reason in [
        ("twice", "Use one of: tax_rate.twice, till.twice"),
        ("Till.only", "no `pub fn Till.only`"),
        ("needs", "no parameters"),
    ]:
        with pytest.raises(StartFailed, match=reason):
            find_setup(shop, name)
