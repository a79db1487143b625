"""The store, leases and `meshc entities` with real programs."""

import json
import os
import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from tests.support import forking
from tests.support.free_ports import consecutive_ports, free_ports

pytestmark = pytest.mark.slow

ENVIRONMENT = {name: text for name, text in os.environ.items() if name != "MESH_STORE"}
# A stall of the machine must not end a lease.
ENVIRONMENT["MESH_LEASE_MS"] = "600000"

OLD = """
@entity service Cart do
  fn init(_id :: Int) = -1

  cast Set(n :: Int) do |_total|
    n
  end
end

fn main() do
  let _ = Job.map(for key in 0..600 do key end, fn key -> Cart.set(key, key) end)
end
"""

NEW = """
struct Totals do
  share :: Int
end

@entity service Cart do
  fn init(_id :: Int) = Totals { share: 0 }

  fn upgrade(old :: Int) = Totals { share: 600 / old }

  call Get() :: Int do |totals|
    (totals, totals.share)
  end
end

fn main() do
  println("${Cart.get(2)}")
  let _ = IO.read_line()
end
"""

REPAIR = """
@entity service Cart do
  fn init(_id :: Int) = 0

  call Add(n :: Int) :: Int do |total|
    (total + n, total + n)
  end
end

fn main() do
  let _ = Job.map(for key in 0..300 do key end, fn key -> Cart.add(key, 1) end)
  println("ready")
  let _ = IO.read_line()
  println("${Cart.add(7, 0)} ${Cart.add(299, 5)}")
  let _ = IO.read_line()
end
"""

STOP = """
fn main() do
  let _ = Node.start("a@127.0.0.1:PORT", "a cookie for this test only")
  println("${Lease.hold("export", fn _ -> Node.stop() end)}")
end
"""


def test_upgrade_rewrites_the_states_of_a_built_program(tmp_path: Path) -> None:
    def meshc(*arguments: str) -> subprocess.CompletedProcess[str]:
        return forking.meshc(list(arguments), tmp_path, ENVIRONMENT)

    (tmp_path / "old.mpl").write_text(OLD)
    (tmp_path / "new.mpl").write_text(NEW)
    assert meshc("build", "old.mpl").returncode == 0
    assert run_built(tmp_path, "./old", MESH_STORE_DIR=".mesh").returncode == 0
    pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
    command = [*forking.MESHC, "run", "new.mpl"]
    with forking.Popen(command, cwd=tmp_path, env=ENVIRONMENT, text=True, **pipes) as program:
        assert program.stdout is not None and program.stdout.readline() == "300\n"
        done = meshc("entities", "upgrade", "--json")
        shown = meshc("entities", "show", "Main.Cart", "2").stdout
        again = json.loads(meshc("entities", "upgrade", "Main.Cart", "--all", "--json").stdout)
        program.communicate("\n")
    report = json.loads(done.stdout)
    assert done.returncode == 1 and [each["upgraded"] for each in report["types"]] == [599]
    error = "`upgrade` has panicked: division by zero"
    assert report["failed"] == [{"type": "Main.Cart", "key": 0, "error": error}]
    assert (again["rewritten"], again["failed"]) == (599, report["failed"])
    assert "state: Main.Totals { share: 300 }\n" in shown
    counts = json.loads(meshc("entities", "list", "--json").stdout)["types"]
    assert {each["state_type"]: each["entities"] for each in counts} == {
        "Int": 1,
        "Main.Totals": 599,
    }
    assert meshc("entities", "failed").stdout == "messages: (none)\n"


@pytest.mark.parametrize("kind", ["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def test_delete_works_beside_a_running_program_and_after_its_crash(
    tmp_path: Path, kind: str, request: pytest.FixtureRequest
) -> None:
    environment = dict(ENVIRONMENT)
    if kind == "postgres":
        environment["MESH_STORE"] = request.getfixturevalue("postgres")

    def entities(*arguments: str) -> Any:
        done = forking.meshc(["entities", *arguments, "--json"], tmp_path, environment)
        assert done.returncode == 0, done.stderr
        return json.loads(done.stdout)

    (tmp_path / "main.mpl").write_text(REPAIR)
    pipes = dict.fromkeys(("stdin", "stdout"), subprocess.PIPE)
    command = [*forking.MESHC, "run", "main.mpl"]
    with forking.Popen(command, cwd=tmp_path, env=environment, text=True, **pipes) as program:
        try:
            assert program.stdin and program.stdout and program.stdout.readline() == "ready\n"
            assert entities("delete", "Main.Cart", "--all", "--yes")["deleted"] == 300
            print(file=program.stdin, flush=True)
            # The owner had the old states in memory.
            assert program.stdout.readline() == "0 5\n"
        finally:
            program.kill()
    environment["MESH_LEASE_MS"] = "100"
    assert entities("delete", "Main.Cart", "299", "--yes")["deleted"] == 1
    assert entities("discard", "--all", "--status", "any", "--dry-run")["selected"] == 0


def test_node_stop_in_the_body_of_a_lease_completes(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(STOP.replace("PORT", str(free_ports(1)[0])))
    # A node that is still running would keep the program alive.
    done = forking.meshc(["run", "main.mpl"], tmp_path, ENVIRONMENT)
    assert (done.returncode, done.stdout, done.stderr) == (0, "Err(lost)\n", "")


BANK = """
@entity service Account do
  fn init(_key :: String) = 0

  call Add() :: Int do |cents|
    (cents + 100, cents + 100)
  end
end

service Clerk do
  fn init() = 0

  call Deposit() :: Int do |state|
    (state, Account.add("ann"))
  end

  terminate do
    println("${Account.add("ann")}")
  end
end

fn main() do
  let _ = Node.start_from_env()
  let _ = Clerk.deposit(Clerk.start())
end
"""


def test_refused_build_exits_with_one_message_and_changes_nothing(tmp_path: Path) -> None:
    def meshc(*arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return forking.meshc(list(arguments), tmp_path, ENVIRONMENT | variables)

    (tmp_path / "old.mpl").write_text(BANK)
    (tmp_path / "new.mpl").write_text(BANK.replace("Account", "Wallet"))
    assert meshc("run", "old.mpl").stdout == "200\n"
    refused = meshc("run", "new.mpl")
    assert (refused.returncode, refused.stdout) == (1, "")
    assert refused.stderr.count('write `@stored("Main.Account")` on `Wallet`') == 1
    assert "panic" not in refused.stderr and "Traceback" not in refused.stderr
    with closing(sqlite3.connect(tmp_path / ".mesh" / "store.db")) as store:
        counts = [
            store.execute(f"SELECT count(*) FROM _mesh_store_{table}").fetchone()[0]
            for table in ("members", "schemas", "states", "claims")
        ]
    assert counts == [0, 1, 1, 256]
    launched = meshc(
        "run", "--nodes", "2", "new.mpl", MESH_CLUSTER_PORT=str(consecutive_ports(2)[0])
    )
    assert launched.returncode == 1 and "its build was refused" in launched.stderr
    assert meshc("entities", "delete", "Main.Account", "--all", "--yes").returncode == 0
    assert meshc("run", "new.mpl").stdout == "200\n"


ACCOUNTS = """
@entity service Account do
  fn init(_name :: String) = 0

  call Deposit(cents :: Int) :: Int do |balance|
    (balance + cents, balance + cents)
  end
end
"""

NEED_A_STORE = {
    "entity": ACCOUNTS + 'fn main() = println("${Account.deposit("ann", 100)}")',
    "lease": 'fn main() = println("${Lease.hold("a", fn token -> token end)}")',
    "workflow": """
        @workflow fn ship(n :: Int) -> Int = n
        fn main() = println("main has run")""",
    "possible client": ACCOUNTS
    + """
        fn main() do
          if Env.get("CLIENT", "") == "1" do
            let _ = Node.start_client_from_env()
          else
            let _ = Node.start("bank@127.0.0.1:0", "a cookie for tests")
          end
        end""",
}


def run_built(folder: Path, *command: str, **settings: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        command,
        cwd=folder,
        env=ENVIRONMENT | settings,
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )


def build(folder: Path, source: str) -> None:
    (folder / "app.mpl").write_text(source)
    done = forking.meshc(["build", "app.mpl"], folder, ENVIRONMENT)
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize(
    ("program", "form"),
    [*((name, "executable") for name in NEED_A_STORE), ("entity", "unpacked"), ("entity", "nodes")],
)
def test_built_program_creates_no_default_store(tmp_path: Path, program: str, form: str) -> None:
    build(tmp_path, NEED_A_STORE[program])
    command = [sys.executable, "target/app"] if form == "unpacked" else ["./app"]
    settings = {"MESH_NODES": "2"} if form == "nodes" else {}
    done = run_built(tmp_path, *command, MESH_CLUSTER_PORT=str(consecutive_ports(2)[0]), **settings)
    assert (done.returncode, done.stdout) == (1, ""), done.stderr
    assert "MESH_STORE is not set" in done.stderr and "MESH_STORE_DIR" in done.stderr
    assert "Traceback" not in done.stderr and not (tmp_path / ".mesh/store.db").exists()


def test_built_program_creates_a_named_store_and_opens_the_default_one(tmp_path: Path) -> None:
    build(tmp_path, NEED_A_STORE["entity"])
    assert run_built(tmp_path, "./app", MESH_STORE="sqlite:named.db").stdout == "100\n"
    assert run_built(tmp_path, "./app", MESH_STORE_DIR="data").stdout == "100\n"
    assert run_built(tmp_path, "./app", MESH_STORE_DIR="").returncode == 1
    assert forking.meshc(["run", "app.mpl"], tmp_path, ENVIRONMENT).stdout == "100\n"
    assert run_built(tmp_path, "./app").stdout == "200\n"
