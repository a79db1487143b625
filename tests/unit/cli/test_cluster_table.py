"""The `[cluster]` table of `mesh.toml`."""

from pathlib import Path

import pytest

from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc

pytestmark = pytest.mark.slow

MANIFEST = '[package]\nname = "depot"\nversion = "0.1.0"\n'
WORK = """@cluster pub fn plain(_text :: String) = ()

@cluster(2) pub fn fixed(_text :: String) = ()
"""
MAIN = """fn count(name :: String) -> Int do
  case Continuity.submit_declared_work(name, name, "") do
    Ok(decision) -> decision.record.replication_count
    Err(reason) -> panic(reason)
  end
end

fn main() do
  Node.start("depot@localhost:0", "a long and random secret")
  println("${count("Work.plain")} ${count("Work.fixed")}")
  Node.stop()
end
"""
ROUTES = """pub fn hello(_request :: Request) -> Response = HTTP.response(200, "hi")

pub fn router() do
  HTTP.router()
    |> HTTP.on_get("/", HTTP.clustered(hello))
    |> HTTP.on_get("/hello", HTTP.clustered(3, hello))
end
"""


def test_default_replicas_is_the_count_of_plain_cluster_functions(tmp_path: Path) -> None:
    write_files(tmp_path, {"main.mpl": MAIN, "work.mpl": WORK})
    for table, expected in (("", "2 2\n"), ("[cluster]\ndefault_replicas = 5\n", "5 2\n")):
        write_files(tmp_path, {"mesh.toml": MANIFEST + table})
        done = meshc("run", ".", cwd=tmp_path, env={"MESH_STORE": f"sqlite:{len(table)}.db"})
        assert done.stdout == expected, done.stderr


@pytest.mark.parametrize("command", ["check .", "check --hints ."])
def test_default_replicas_is_the_count_of_plain_routes(tmp_path: Path, command: str) -> None:
    write_files(tmp_path, {"main.mpl": "import Routes\nfn main() = ()\n", "routes.mpl": ROUTES})
    for count, has_conflict in (3, False), (4, True):
        write_files(tmp_path, {"mesh.toml": f"{MANIFEST}[cluster]\ndefault_replicas = {count}\n"})
        assert ("4 and 3" in meshc(*command.split(), cwd=tmp_path).stderr) == has_conflict


def test_other_keys_and_subtables_get_a_warning(tmp_path: Path) -> None:
    table = "[cluster]\nenabled = true\ndefault_replica = 3\n[cluster.routing]\nadaptive = true\n"
    write_files(
        tmp_path, {"mesh.toml": MANIFEST + table, "main.mpl": 'fn main() = println("up")\n'}
    )
    done = meshc("run", ".", cwd=tmp_path)
    assert (done.returncode, done.stdout) == (0, "up\n")
    for key in "enabled", "default_replica", "routing":
        assert f"[W0024] Warning: `{key}` in [cluster] has no effect" in done.stderr
    assert "did you mean `default_replicas`?" in done.stderr
