"""Limits on the modules that are imported at start-up, which dominate the start-up time.

With a warm cache, `meshc run` loads `meshc.cli`, `meshc.discovery`, `meshc.build.cache` and the
runtime modules that the program uses. For a simple program without processes, it does not load
Trio, `ast`, `re`, `dataclasses`, `typing`, `argparse` or `pathlib`.
"""

import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]

HEAVY = {
    "argparse",
    "ast",
    "asyncio",
    "cryptography",
    "dataclasses",
    "hashlib",
    "inspect",
    "parsimonious",
    "pathlib",
    "re",
    "tomllib",
    "trio",
    "typing",
    "zipfile",
}

PLAIN = """
struct Point do
  x :: Int
end

fn main() do
  println("${List.map([1, 2], fn n -> n + 1 end)} ${Point { x: 1 }} ${%{1 => "a"}}")
end
"""

ACTORS = """
actor idle() do
  receive do
    n -> println("${n}")
  end
end

fn main() do
  send(spawn(idle), 1)
end
"""


def loaded_by_warm_run(
    program: str, directory: Path, command: str = "run", *, is_edited: bool = False
) -> set[str]:
    """Run a command on a program twice, and return the modules that the second subprocess imports.

    Python starts with -S to exclude the modules that `site` imports for other packages.
    """
    script = (
        "import atexit, sys\n"
        f"sys.path[:0] = {[p for p in sys.path if p]!r}\n"
        f"sys.path.insert(0, {str(ROOT)!r})\n"
        "atexit.register(lambda: sys.stderr.write(' '.join(sys.modules)))\n"
        "from meshc.cli import main\n"
        f"sys.exit(main([{command!r}, 'p.mpl']))\n"
    )
    for number in range(2):
        (directory / "p.mpl").write_text(program + f"# {number}\n" * is_edited)
        done = subprocess.run(
            [sys.executable, "-S", "-c", script],
            cwd=directory,
            env={**os.environ, "XDG_CACHE_HOME": str(directory / "cache")},
            capture_output=True,
            text=True,
            check=True,
            timeout=60,
        )
    return set(done.stderr.split())


def test_warm_start_without_actors_imports_no_heavy_modules(tmp_path: Path) -> None:
    loaded = loaded_by_warm_run(PLAIN, tmp_path)
    assert "meshrt.system.loading.loader" in loaded
    assert loaded & HEAVY == set()
    assert not any(
        name.startswith(("meshc.syntax", "meshc.types", "meshc.lower")) for name in loaded
    )
    assert not any(name.startswith(("meshrt.process", "meshrt.cluster")) for name in loaded)
    assert "meshrt.values.collections.map" in loaded
    assert (
        loaded & {"collections", "meshrt.values.collections.queue", "meshrt.values.hashing"}
        == set()
    )
    assert "meshrt.values.collections.custom_keys" not in loaded


@pytest.mark.slow
def test_run_after_an_edit_imports_only_the_library_files_that_it_uses(tmp_path: Path) -> None:
    loaded = loaded_by_warm_run(PLAIN, tmp_path, is_edited=True)
    assert {"meshc.lower.module", "meshrt.std.list"} <= loaded
    assert len([name for name in loaded if name.startswith("meshrt.std.")]) <= 6
    assert not any(name.startswith(("meshrt.sql", "meshrt.process")) for name in loaded)


@pytest.mark.slow
def test_runner_imports_the_scheduler_once_for_all_test_files(tmp_path: Path) -> None:
    (tmp_path / "a.test.mpl").write_text('test "a" do\n  assert(true)\nend\n')
    code = "import sys; from meshc.cli import main; main(['test']); sys.modules['trio']"
    environment = {**os.environ, "PYTHONPATH": str(ROOT)}
    subprocess.run([sys.executable, "-c", code], cwd=tmp_path, env=environment, check=True)


@pytest.mark.slow
def test_local_repl_imports_neither_the_transport_nor_the_tools_of_the_editor() -> None:
    code = "import sys, meshc.cli.commands.repl; print(*sys.modules)"
    done = subprocess.run(
        [sys.executable, "-c", code], cwd=ROOT, capture_output=True, text=True, check=True
    )
    unwanted = "cryptography", "meshrt.cluster.node", "meshc.tools.ide"
    assert [name for name in done.stdout.split() if name.startswith(unwanted)] == []


@pytest.mark.slow
def test_check_of_an_unchanged_program_does_not_build_the_grammar(tmp_path: Path) -> None:
    assert "parsimonious" not in loaded_by_warm_run(PLAIN, tmp_path, "check")


@pytest.mark.slow
def test_warm_start_with_actors_imports_neither_compiler_nor_cluster(tmp_path: Path) -> None:
    loaded = loaded_by_warm_run(ACTORS, tmp_path)
    assert "trio" in loaded
    assert loaded & {"parsimonious", "cryptography", "argparse", "msgpack"} == set()
    assert not any(
        name.startswith(("meshc.syntax", "meshc.types", "meshc.lower")) for name in loaded
    )
    assert not any(name.startswith("meshrt.cluster") for name in loaded)


@pytest.mark.slow
def test_start_with_an_unchanged_schema_imports_no_comparison(tmp_path: Path) -> None:
    program = """
@entity service Till do
  fn init() = 0
  call Get() :: Int do |n| (n, n) end
end
@workflow fn audit() = 0
fn main() = println("${Till.get()}")
"""
    loaded = loaded_by_warm_run(program, tmp_path)
    assert "meshrt.durable.entities.schemas.start_up" in loaded
    assert not loaded & {
        "meshrt.durable.schema.comparison",
        "meshrt.durable.entities.schemas.search",
    }


@pytest.mark.slow
def test_leases_import_no_schema() -> None:
    code = (
        "import sys, meshrt.durable.entities.lease_driver\n"
        "exit('meshrt.durable.schema.model' in sys.modules)"
    )
    subprocess.run([sys.executable, "-c", code], cwd=ROOT, check=True)


@pytest.mark.slow
def test_cluster_state_machine_does_not_import_the_transport() -> None:
    code = "import sys, meshrt.cluster.state.cluster; print(*sys.modules)"
    done = subprocess.run(
        [sys.executable, "-c", code], cwd=ROOT, capture_output=True, text=True, check=True
    )
    wire = {name for name in done.stdout.split() if name.startswith("meshrt.cluster.wire.")}
    assert wire == {"meshrt.cluster.wire.messages", "meshrt.cluster.wire.names"}


@pytest.mark.slow
def test_launcher_loads_the_scheduler_before_it_forks() -> None:
    code = "import sys, meshrt.cluster.launcher.supervisor; sys.modules['meshrt.process.lifecycle']"
    subprocess.run([sys.executable, "-c", code], cwd=ROOT, check=True)


@pytest.mark.slow
def test_metrics_and_traces_are_not_imported_while_they_are_off(tmp_path: Path) -> None:
    assert not any("metrics" in name for name in loaded_by_warm_run(ACTORS, tmp_path))
    server = """
fn main() do
  Metric.add(Metric.counter("a_total", "A.", []), [], 1.0)
  if List.length(Env.args()) > 9 do
    HTTP.serve(HTTP.router(), 0)
  end
end
"""
    loaded = loaded_by_warm_run(server, tmp_path)
    assert "meshrt.process.observe.metrics" in loaded
    assert not any(name.startswith(("prometheus_client", "opentelemetry")) for name in loaded)
