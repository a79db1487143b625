"""Real programs on a store that another build has written."""

import os
import socket
from collections.abc import Callable
from pathlib import Path
from subprocess import CompletedProcess

import pytest

from tests.support import forking
from tests.support.free_ports import free_ports
from tests.support.project_files import write_files
from tests.unit.durable.schema.programs import edited, field

pytestmark = pytest.mark.slow

Meshc = Callable[..., CompletedProcess[str]]

WALLETS = """\
pub struct Wallet do
  cents :: Int
end

pub fn add(wallet :: Wallet, cents :: Int) = Wallet { cents: wallet.cents + cents }
"""
MAIN = """\
from Wallets import Wallet, add

@entity service Account do
  fn init(_name :: String) = Wallet { cents: 0 }

  call Deposit(cents :: Int) :: String do |wallet|
    (add(wallet, cents), inspect(wallet))
  end
end

fn main() = println(Account.deposit("ann", 1))
"""
SHARDED = edited(MAIN, "@entity", "@sharded")


@pytest.fixture
def meshc(tmp_path: Path) -> Meshc:
    write_files(tmp_path / "old", {"wallets.mpl": WALLETS, "main.mpl": MAIN})
    environment = {name: text for name, text in os.environ.items() if name != "MESH_STORE"}
    return lambda *arguments, **more: forking.meshc([*arguments], tmp_path, environment | more)


def test_old_build_keeps_a_new_field_unless_compat_names_its_literal(
    meshc: Meshc, tmp_path: Path
) -> None:
    wallets = edited(WALLETS, *field("Wallet", "frozen :: Bool = false"))
    main = edited(MAIN, "add(wallet, cents)", "%{add(wallet, cents) | frozen: true}")
    write_files(tmp_path / "new", {"wallets.mpl": wallets, "main.mpl": main})
    assert meshc("compat", "old", "new").returncode == 0
    assert meshc("run", "new").returncode == meshc("run", "old").returncode == 0
    assert "frozen: true, cents: 2" in meshc("run", "new").stdout
    # Only the function changes, but the cached code of the handler depends on it.
    (tmp_path / "old/wallets.mpl").write_text(edited(WALLETS, "wallet.cents + cents", "cents"))
    report = meshc("compat", "old", "new")
    assert report.returncode == 3 and "the literal at old/wallets.mpl:5:46" in report.stdout
    assert meshc("run", "old").returncode == 0
    assert "frozen: false, cents: 1" in meshc("run", "new").stdout


@pytest.mark.parametrize("kind", ["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def test_entity_with_states_cannot_become_a_sharded_service(
    meshc: Meshc, tmp_path: Path, kind: str, request: pytest.FixtureRequest
) -> None:
    store = {"MESH_STORE": request.getfixturevalue("postgres")} if kind == "postgres" else {}
    start = f'Node.start("a@127.0.0.1:{free_ports(1)[0]}", "a cookie for this test only")'
    node = edited(SHARDED, 'println(Account.deposit("ann", 1))', f'println("${{{start}}}")')
    write_files(tmp_path / "new", {"wallets.mpl": WALLETS, "main.mpl": SHARDED})
    write_files(tmp_path / "node", {"wallets.mpl": WALLETS, "main.mpl": node})
    assert meshc("run", "old", **store).returncode == 0
    for build in ("new", "node"):
        refused = meshc("run", build, **store)
        assert (refused.returncode, refused.stdout) == (1, "")
        (line,) = refused.stderr.splitlines()
        assert "restore `@entity`" in line and "meshc entities delete Main.Account --all" in line
    assert meshc("compat", "new", **store).returncode == 1
    forced = meshc("run", "new", **store, MESH_SCHEMA_CHECK="warn")
    assert forced.returncode == 0 and "its keys start from `init`" in forced.stderr
    assert meshc("entities", "delete", "Main.Account", "--all", "--yes", **store).returncode == 0
    accepted = meshc("run", "new", **store)
    assert (accepted.returncode, accepted.stderr) == (0, "")


def test_sharded_service_starts_although_the_store_does_not_answer(
    meshc: Meshc, tmp_path: Path
) -> None:
    write_files(tmp_path / "new", {"wallets.mpl": WALLETS, "main.mpl": SHARDED})
    with socket.create_server(("127.0.0.1", 0)) as silent:
        done = meshc("run", "new", MESH_STORE=f"postgres://127.0.0.1:{silent.getsockname()[1]}/db")
    assert done.returncode == 0 and "cannot check whether a sharded service" in done.stderr
    assert not (tmp_path / ".mesh").exists()
