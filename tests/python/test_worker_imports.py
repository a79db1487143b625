"""The imports of programs with workers, the state of their modules, and `[python] setup`."""

import os
import subprocess
import sys
from decimal import DefaultContext, Inexact
from pathlib import Path

import pytest

from meshrt.values import decimal
from tests.support import forking

MANIFEST = '[package]\nname = "post"\nversion = "0.1.0"\n[python]\n'
SETTINGS = "count = 0\ndef configure():\n    global count\n    count += 1\n"
MAILER = "def send():\n    import settings\n    return settings.count\n"
SEND = '@step @python("mailer.send") pub fn mail() -> Int\n'
MAIN = 'fn main() = println("${mail()} ${mail()}")\n'


def create(root: Path, main: str, setup: str = "", **modules: str) -> None:
    """Write a project whose Python modules are `settings`, `mailer` and `modules`."""
    (root / "mesh.toml").write_text(MANIFEST + (setup and f'setup = "{setup}"'))
    (root / "main.mpl").write_text(main)
    for name, text in {"settings": SETTINGS, "mailer": MAILER, **modules}.items():
        (root / f"{name}.py").parent.mkdir(exist_ok=True)
        (root / f"{name}.py").write_text(text)


def python(root: Path, *arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run Python in a project. Without arguments, run the project."""
    return forking.run(
        [sys.executable, *(arguments or ("-m", "meshc", "run", "."))],
        cwd=root,
        env=os.environ | variables,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


@pytest.mark.slow
def test_module_is_imported_only_where_it_is_called(tmp_path: Path) -> None:
    module = """
import dataclasses, sys, trio, typing
if typing.TYPE_CHECKING:
    import settings
class Thing: ...
@dataclasses.dataclass
class Size:
    n: int
def loaded(*_):
    return [name for name in ("near", "far") if name in sys.modules]
"""
    main = """
@python("near.Thing") type Thing
interface Named do
  fn name(self) -> String
end
fn name_of<T>(x :: T) -> String where T: Named = x.name()
impl Named for Int do
  fn name(self) -> String = "number"
end
impl Named for Thing do
  fn name(self) -> String = "thing"
end
@python("near.loaded") fn near() -> List<String>
@python("far.Size") struct Size do
  n :: Int
end
@step @python("far.loaded") fn far(size :: Size) -> List<String>
fn main() = println("${far(Size { n: 1 })} ${near()}")
"""
    create(tmp_path, main, near=module, far=module)
    done = python(tmp_path)
    assert (done.stdout, done.stderr) == ("[far] [near]\n", "")


@pytest.mark.parametrize(
    ("mailer", "message"),
    [
        ("import no_such_package", "there is no Python package `no_such_package`"),
        pytest.param("def send(:", "cannot import `mailer`: SyntaxError", marks=pytest.mark.slow),
        pytest.param("raise SystemExit(0)", "`mailer`: SystemExit: 0", marks=pytest.mark.slow),
        pytest.param("import os; os._exit(0)", "the import crashed", marks=pytest.mark.slow),
    ],
)
def test_faulty_import_of_a_worker_prevents_main(tmp_path: Path, mailer: str, message: str) -> None:
    create(tmp_path, SEND + 'fn main() = println("started")', mailer=mailer)
    done = python(tmp_path)
    assert (done.returncode, done.stdout) == (1, "")
    assert message in done.stderr and "meshrt" not in done.stderr


@pytest.mark.slow
def test_import_check_has_a_deadline(tmp_path: Path) -> None:
    create(tmp_path, SEND + MAIN, mailer="import signal\nsignal.pause()")
    code = (
        "import runpy, meshrt.python.workers.imports as m\n"
        "m._IMPORT_TIMEOUT = 0.1\nrunpy.run_module('meshc', run_name='__main__')"
    )
    assert "did not finish within 0.1 seconds" in python(tmp_path, "-c", code, "run", ".").stderr


@pytest.mark.slow
def test_step_that_shares_settings_with_the_node_runs_in_a_worker(tmp_path: Path) -> None:
    main = """
@python("settings.configure") fn configure()
@python("os.getpid") fn pid() -> Int
@step @python("mailer.send(), os.getpid()") fn mail() -> (Int, Int)
fn main() do
  configure()
  let (count, pid_of_step) = mail()
  println("count ${count}, in a worker ${pid_of_step != pid()}")
end
"""
    create(tmp_path, main)
    done = python(tmp_path)
    assert (done.stdout, done.stderr) == ("count 0, in a worker true\n", "")


@pytest.mark.slow
def test_steps_that_share_a_module_variable_run_in_workers(tmp_path: Path) -> None:
    main = """
@step @python("settings.configure(), os.getpid()") fn configure() -> (Int?, Int)
@step @python("mailer.send(), os.getpid()") fn mail() -> (Int, Int)
@python("os.getpid") fn pid() -> Int
fn main() do
  let ((_, writer), (_, reader)) = (configure(), mail())
  println("${writer != pid()} ${reader != pid()}")
end
"""
    create(tmp_path, main)
    done = python(tmp_path)
    assert (done.stdout, done.stderr) == ("true true\n", "")


@pytest.mark.parametrize(
    ("option", "workers"),
    [(", :thread", "auto"), ("", "never"), pytest.param("", "auto", marks=pytest.mark.slow)],
)
def test_setup_runs_once_before_the_imports(tmp_path: Path, option: str, workers: str) -> None:
    mailer = f"import settings\nassert settings.count\n{MAILER}"
    main = SEND.replace('")', f'"{option})') + MAIN
    create(tmp_path, main, "settings.configure", mailer=mailer)
    done = python(tmp_path, MESH_WORKERS=workers)
    assert (done.stdout, done.stderr) == ("1 1\n", "")


@pytest.mark.slow
def test_setup_runs_in_builds_tests_and_hosts(tmp_path: Path) -> None:
    flow = "@workflow pub fn deliver() -> Int = mail()\n"
    create(tmp_path, f"from Mail import mail\n{MAIN}{flow}", "settings.configure")
    (tmp_path / "mail.mpl").write_text(SEND)
    test = 'import Mail\ntest("mail") do\nassert_eq(Mail.mail() + Mail.mail(), 2)\nend'
    (tmp_path / "mail.test.mpl").write_text(test)
    assert python(tmp_path, "-m", "meshc", "test").returncode == 0
    python(tmp_path, "-m", "meshc", "build", ".", "-o", "built")
    assert python(tmp_path, "built", MESH_STORE_DIR=".mesh").stdout == "1 1\n"
    (tmp_path / "mail.mpl").write_text(SEND.replace('")', '", :thread)'))
    test = 'import Mail\ntest("mail") do\nSim.run(1, fn -> assert(Mail.mail() > 0) end)\nend'
    (tmp_path / "mail.test.mpl").write_text(test)
    simulated = python(tmp_path, "-m", "meshc", "test")
    assert simulated.returncode == 0, simulated.stdout
    host = "import meshc.importer as m; print(m.install('.').deliver.start('a').result(60_000))"
    done = python(tmp_path, "-c", host, MESH_STORE="sqlite:store.db")
    assert done.stdout == "1\n", done.stderr


def test_setup_precedes_the_imports_of_main(tmp_path: Path) -> None:
    main = """
@step @python("other.zero") fn zero() -> Int
@python("mailer.send") fn mail() -> Int
fn main() = println("${mail()} ${zero()}")
"""
    mailer = "from settings import count\ndef send(): return count"
    create(tmp_path, main, "settings.configure", other="zero = int", mailer=mailer)
    assert python(tmp_path).stdout == "1 0\n"


@pytest.mark.parametrize(
    ("setup", "message"),
    [
        pytest.param("settings.typo", "`settings` has no `typo`", marks=pytest.mark.slow),
        pytest.param("settings.count", "it is not a function", marks=pytest.mark.slow),
        ("math.sqrt", "TypeError"),
    ],
)
def test_invalid_setup_prevents_main(tmp_path: Path, setup: str, message: str) -> None:
    create(tmp_path, SEND + 'fn main() = println("started")', setup)
    done = python(tmp_path)
    assert (done.returncode, done.stdout) == (1, "")
    assert f"`[python] setup` of mesh.toml, failed: {message}" in done.stderr


def test_misspelled_function_prevents_main(tmp_path: Path) -> None:
    create(tmp_path, SEND.replace("send", "sned") + 'fn main() = println("started")')
    done = python(tmp_path)
    assert (done.returncode, done.stdout) == (1, "")
    assert "`mailer` has no `sned`" in done.stderr


ROUND_UP = "decimal.getcontext().rounding = 'ROUND_HALF_UP'"


@pytest.mark.parametrize("workers", ["auto", pytest.param("never", marks=pytest.mark.slow)])
@pytest.mark.parametrize(
    "settings",
    [
        f"{ROUND_UP}\nconfigure = int",
        f"async def configure(): {ROUND_UP}",
        pytest.param(f"def configure(): {ROUND_UP}", marks=pytest.mark.slow),
        pytest.param(
            "def configure(): decimal.DefaultContext.rounding = 'ROUND_HALF_UP'",
            marks=pytest.mark.slow,
        ),
    ],
)
def test_steps_round_as_configured(tmp_path: Path, settings: str, workers: str) -> None:
    mailer = "import decimal\ndef send(): return int(decimal.Decimal('2.5').quantize(1))"
    settings = f"import decimal\n{settings}"
    create(tmp_path, SEND + MAIN, "settings.configure", settings=settings, mailer=mailer)
    assert python(tmp_path, MESH_WORKERS=workers).stdout == "3 3\n"


def test_decimal_operators_ignore_the_traps_of_python_code(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(DefaultContext.traps, Inexact, True)
    monkeypatch.setattr(decimal, "_exact", None)
    assert decimal.decimal_of("2.5").round_to(0) == decimal.decimal_of(3)


def test_failed_import_in_a_submodule_is_named(tmp_path: Path) -> None:
    create(tmp_path, SEND.replace("mailer", "app.mailer") + MAIN, **{"app/mailer": "import absent"})
    error = "cannot import `app.mailer`: ModuleNotFoundError: No module named 'absent'"
    assert error in python(tmp_path).stderr


def test_exception_in_the_submodule_of_the_setup_is_named(tmp_path: Path) -> None:
    create(tmp_path, "fn main() = ()", "app.mail.configure", **{"app/mail": "{}['SERVER']"})
    assert "failed: cannot import `app.mail`: KeyError: 'SERVER'" in python(tmp_path).stderr


@pytest.mark.slow
@pytest.mark.parametrize(
    ("roles", "is_restricted", "missing", "starts"),
    [
        ("", "0", "embedding", True),
        ("gpu", "0", "embedding", False),
        ("gpu", "0", "parsing", False),
        ("gpu", "1", "parsing", True),
    ],
)
def test_node_needs_only_the_packages_of_its_roles(
    tmp_path: Path, roles: str, is_restricted: str, missing: str, starts: bool
) -> None:
    main = (
        '@step(on: "gpu") @python("embedding.run") pub fn embed()\n'
        '@step @python("parsing.run") pub fn parse()\n'
        'fn main() = println("started")\n'
    )
    modules = dict.fromkeys(("embedding", "parsing"), "def run(): ...")
    create(tmp_path, main, **modules | {missing: "import absent_package"})
    result = python(tmp_path, MESH_NODE_ROLES=roles, MESH_NODE_ROLES_ONLY=is_restricted)
    assert (result.stdout == "started\n", "absent_package" in result.stderr) == (starts, not starts)


def test_node_calls_the_setup_without_any_python_call(tmp_path: Path) -> None:
    settings = "def configure(): print('configured', flush=True)"
    create(tmp_path, 'fn main() = println("started")', "settings.configure", settings=settings)
    assert python(tmp_path).stdout == "configured\nstarted\n"
    python(tmp_path, "-m", "meshc", "build", ".", "-o", "built")
    assert python(tmp_path, "built").stdout == "configured\nstarted\n"
