"""A Mesh program as the client of a real node."""

import shutil
import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.clients.bank_nodes import BANK, COOKIE, BankNode
from tests.cluster.mesh_programs import Program, killing_programs

pytestmark = pytest.mark.slow

_ADDITIONS = """
@workflow(cron: "* * * * *") fn tick(at :: DateTime) = println("tick")

let server_key = Env.find("SERVER_KEY").expect("only a server has the key")

let greeting = String.to_upper("bye")

fn show<T>(value :: T) where T: Display = println("${value}")
"""


@pytest.fixture(autouse=True)
def _programs(node: BankNode) -> Iterator[None]:
    with killing_programs():
        yield


def _start(folder: Path, main: str, **environment: str) -> Program:
    """Run the definitions of the bank with another `main`, which hosting may overtake at once."""
    definitions = (BANK / "main.mpl").read_text().partition("fn main() do")[0]
    path = shutil.copytree(BANK, folder / "client")
    (path / "main.mpl").write_text(f"{definitions}{_ADDITIONS}\nfn main() do\n{main}\nend\n")
    constants = {"meshrt.durable.entities.runtime._START_DELAY": 0.0}
    return Program(path, constants=constants, **environment)


def test_late_client_opens_no_store_and_exits_after_main(node: BankNode, tmp_path: Path) -> None:
    main = f"""
      Timer.sleep(20)
      show(Node.start_client_from_env())
      show(Job.await(Job.async(fn -> Account.deposit("mesh", 1) end)))
      show(Node.start_client("{node.address}", "wrong"))
      show(Node.start_client("{node.address}", "{COOKIE}"))
      show(Node.start_client("{node.address}", "{COOKIE}"))
      let run = Workflow.start("mesh-grant", grant, "mesh", 7)
      Workflow.signal(run, approval(), true)
      show(Workflow.await(run, 30000))
      show(Account.withdraw("mesh", 2))
      show(Account.peers("mesh"))
      show(greeting)
    """
    client = _start(tmp_path, main, MESH_STORE=f"sqlite:{tmp_path}/local.db")
    status, lines, errors = client.end()
    assert status == 0 and "schedules" not in errors and "server_key" not in errors
    assert lines[0].startswith("Err(the client has no address")
    assert "was refused: the client could not start" in lines[1]
    assert "has rejected the cookie" in lines[2]
    assert lines[3] == "Ok(())"
    assert "already a client" in lines[4]
    assert lines[5:] == ["Ok(Ok(7))", "Ok(Receipt { cents: 2, note: paid })", "[]", "BYE"]
    assert not (tmp_path / "local.db").exists()


def test_call_before_the_start_fails_and_ctrl_c_is_clean(node: BankNode, tmp_path: Path) -> None:
    main = """
      show(Job.await(Job.async(fn -> Account.balance("early") end)))
      show(Node.start_client_from_env())
      Workflow.await(Workflow.start("mesh-endless", grant, "early", 7), 600000)
    """
    client = _start(tmp_path, main, MESH_CONNECT=node.address, MESH_CLUSTER_COOKIE=COOKIE)
    assert "has not started its client yet" in client.first_line()
    client.expect("Ok(())")
    status, _, errors = client.end(signal.SIGINT)
    assert status == 130 and "Traceback" not in errors and "client:" not in errors


def test_only_a_node_uses_the_default_store_with_mesh_connect(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    main = f"""
      show(Job.await(Job.async(fn -> Account.balance("early") end)))
      Timer.sleep(20)
      show(File.exists(".mesh"))
      Node.start("late@127.0.0.1:0", "{COOKIE}")
      show(Account.deposit("local", 1))
      Node.stop()
    """
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("MESH_STORE", raising=False)
    status, lines, errors = _start(tmp_path, main, SERVER_KEY="k", MESH_CONNECT="bank").end()
    assert "call `Node.start_client_from_env()`" in lines[0]
    assert (status, lines[1:]) == (0, ["false", "1"])
    assert "entities: MESH_CONNECT is set" in errors


def test_standalone_server_hosts_and_cannot_become_a_client(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    main = """
      Node.start_from_env().unwrap()
      show(Account.deposit("local", 1))
      show(Node.start_client_from_env())
    """
    monkeypatch.chdir(tmp_path)
    status, lines, _ = _start(tmp_path, main, SERVER_KEY="k").end()
    assert (status, lines[0]) == (0, "1")
    assert "is a node or hosts entities" in lines[1]


def test_client_that_returns_before_its_start_resumes_no_runs(tmp_path: Path) -> None:
    store = tmp_path / "local.db"
    store.touch()
    main = """
      case Env.args() do
        [_, "connect"] -> show(Node.start_client_from_env())
        _ -> show("usage")
      end
    """
    status, _, errors = _start(tmp_path, main, MESH_STORE=f"sqlite:{store}").end()
    assert (status, errors, store.stat().st_size) == (0, "", 0)
