"""`meshc init` creates working projects and rejects invalid arguments."""

import re
import tomllib
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.free_ports import reserved_ports
from tests.unit.cli.commands import meshc, run_commands


@pytest.mark.slow
def test_a_new_project_runs_and_has_a_test(tmp_path: Path) -> None:
    assert run_commands(tmp_path, "init app") == "Created project 'app'\n"
    app = tmp_path / "app"
    assert "1 passed" in run_commands(app, "test")
    assert run_commands(app, "check .", "run .") == "Hello, world!\n"
    assert run_commands(app, "fmt --check .") == ""
    manifest = tomllib.loads((app / "mesh.toml").read_text())
    assert manifest == {"package": {"name": "app", "version": "0.1.0"}, "dependencies": {}}


@pytest.mark.slow
def test_clustered_project_runs_standalone_and_as_a_node(tmp_path: Path) -> None:
    assert run_commands(tmp_path, "init --clustered app") == "Created clustered project 'app'\n"
    app = tmp_path / "app"
    files = {path.name for path in app.iterdir()}
    assert files == {"mesh.toml", "main.mpl", "work.mpl", "tests", "README.md", ".gitignore"}
    assert run_commands(app, "fmt --check .") == ""
    assert "1 passed" in meshc("test", cwd=app).stdout
    done = meshc("run", ".", cwd=app)
    assert (done.returncode, done.stdout) == (0, "")
    assert "started: standalone" in done.stderr
    with killing_programs(), reserved_ports(1) as (port,):
        node = Program(
            app,
            MESH_CLUSTER_COOKIE="a cookie for tests",
            MESH_DISCOVERY_SEED="localhost",
            MESH_STORE=f"sqlite:{tmp_path}/store.db",
            MESH_CLUSTER_PORT=str(port),
            MESH_NODE_NAME=f"app@localhost:{port}",
        )
        node.error("started: cluster")
        node.error(r"1 \+ 1 = 2")


@pytest.mark.slow
@pytest.mark.parametrize("database", ["sqlite", "postgres"])
def test_todo_api_project_passes_its_checks_and_tests(database: str, tmp_path: Path) -> None:
    """tests/web/test_todo_service.py runs the generated services."""
    output = run_commands(tmp_path, f"init app --template todo-api --db {database}")
    assert output == "Created todo-api project 'app'\n"
    app = tmp_path / "app"
    assert run_commands(app, "fmt --check .", "check .") == ""
    assert run_commands(app, "test").endswith(" (3 tests)\n")
    assert "PROJECT_NAME" not in "".join(
        path.read_text() for path in app.rglob("*") if path.is_file()
    )


@pytest.mark.parametrize("template", ["cluster", "durable", "todo-api", "todo-api --db postgres"])
def test_advertised_templates_avoid_compatibility_features(template: str, tmp_path: Path) -> None:
    assert "--clustered" not in run_commands(tmp_path, "init --help")
    run_commands(tmp_path, f"init app --template {template}")
    text = "".join(path.read_text() for path in tmp_path.rglob("*") if path.is_file())
    assert re.findall(r"@cluster|Continuity\.|Global\.|HTTP\.clustered|Orm\.", text) == []


TEMPLATES = [
    "",
    "--clustered",
    "--template todo-api",
    "--template todo-api --db postgres",
    "--template cluster",
    "--template durable",
]


@pytest.mark.slow
@pytest.mark.parametrize("template", TEMPLATES)
def test_new_project_has_no_warnings_or_hints(template: str, tmp_path: Path) -> None:
    run_commands(tmp_path, f"init app {template}")
    app = tmp_path / "app"
    tests = [str(path.relative_to(app)) for path in app.rglob("*.test.mpl")]
    assert tests
    for path in [".", *tests]:
        done = meshc("check", "--hints", path, cwd=app)
        assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize("name", ["a/b/app", "app/", 'say "hi" \\ ü'])
def test_package_is_named_after_the_last_path_component(name: str, tmp_path: Path) -> None:
    assert meshc("init", name, cwd=tmp_path).stdout == f"Created project '{name}'\n"
    manifest = tomllib.loads((tmp_path / name / "mesh.toml").read_text())
    assert manifest["package"]["name"] == Path(name).name
    assert run_commands(tmp_path / name, "run .") == "Hello, world!\n"


@pytest.mark.slow
def test_invalid_package_name_is_reported(tmp_path: Path) -> None:
    assert "other projects cannot depend on a package named 'my shop'" in (
        meshc("init", "my shop", cwd=tmp_path).stderr
    )


@pytest.mark.parametrize(
    ("options", "added"),
    [
        ("", set()),
        ("--deploy docker", {"Dockerfile", ".dockerignore"}),
        ("--deploy kubernetes", {"Dockerfile", ".dockerignore", "deploy"}),
    ],
)
def test_deployment_files_are_optional(options: str, added: set[str], tmp_path: Path) -> None:
    run_commands(tmp_path, f"init app --template cluster {options}")
    files = {path.name for path in (tmp_path / "app").iterdir() if path.suffix != ".mpl"}
    assert files == {"mesh.toml", "README.md", ".gitignore", "tests", *added}


ON_KUBERNETES = ["--template", "cluster", "--deploy", "kubernetes"]


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["tests"], "a project cannot be called 'tests'"),
        (["main.mpl"], "a project cannot be called 'main.mpl'"),
        (["target"], "a project cannot be called 'target'"),
        (["storage", "--template", "todo-api"], "a project cannot be called 'storage'"),
        (["a\x7fb"], "the name 'a\\x7fb' contains unprintable characters"),
        (["a\udcffb"], "the name 'a\\udcffb' contains unprintable characters"),
        (["there"], "Directory 'there' already exists"),
        (["file/app"], "Failed to write 'file/app': Not a directory"),
        (["app", "--template", "blog"], "unknown template 'blog'; the templates are cluster,"),
        (["app", "--template", "cluster", "--clustered"], "remove `--clustered`"),
        (["app", "--template", "cluster", "--db", "postgres"], "remove `--db`"),
        (["my_shop", *ON_KUBERNETES], "this project cannot be called 'my_shop'"),
        (["a" * 58, *ON_KUBERNETES], "use at most 57 lowercase letters"),
        (["app", "--deploy", "kubernetes"], "needs `--template cluster` or `--template durable`"),
        (["app", "--db", "sqlite"], "`--db` is only supported with `--template todo-api`"),
        (["app", "--db", "sqlite"], "sqlite stays the local default"),
        (
            ["app", "--clustered", "--template", "todo-api"],
            "`meshc init --clustered` cannot be combined with `--template todo-api`",
        ),
    ],
)
def test_invalid_name_or_option_is_rejected_and_creates_nothing(
    arguments: list[str], message: str, tmp_path: Path
) -> None:
    (tmp_path / "there").mkdir()
    (tmp_path / "file").write_text("")
    done = meshc("init", *arguments, cwd=tmp_path)
    assert (done.returncode, done.stdout) == (1, "")
    assert done.stderr.startswith("error: ") and message in done.stderr
    assert sorted(path.name for path in tmp_path.rglob("*")) == ["file", "there"]


@pytest.mark.slow
def test_unknown_database_is_a_usage_error(tmp_path: Path) -> None:
    done = meshc("init", "app", "--template", "todo-api", "--db", "mysql", cwd=tmp_path)
    assert done.returncode == 2
    assert (
        "invalid value 'mysql' for '--db <DB>' [possible values: sqlite, postgres]" in done.stderr
    )
    assert list(tmp_path.iterdir()) == []
