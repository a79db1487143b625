"""Tests for the service that `meshc init --template todo-api` generates.

It has ten routes, a database and a rate limit for writes.
"""

import json
import os
import signal
import socket
import sqlite3
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support import forking
from tests.support.free_ports import reserved_ports
from tests.support.tiers import slow
from tests.web.curl import Api, routes
from tests.web.http_client import Client, port_of


def new_project(directory: Path, database: str) -> Path:
    """Generate a project from the template and return its path."""
    command = [sys.executable, "-m", "meshc", "init", "--template", "todo-api", "--db", database]
    done = forking.run([*command, "todos"], cwd=directory, capture_output=True, text=True)
    assert (done.stdout, done.stderr) == ("Created todo-api project 'todos'\n", "")
    return directory / "todos"


def migrate(project: Path, url: str) -> None:
    """Apply the project's migrations."""
    command = [sys.executable, "-m", "meshc", "migrate", str(project), "up"]
    forking.run(command, env=os.environ | {"DATABASE_URL": url}, check=True)


def all_routes(project: Path, **settings: str) -> None:
    """Start the service, exercise every route, and stop it."""
    with killing_programs():
        # The window of the rate limit must not end during the test.
        settings["MESH_STORE_DIR"] = str(project)
        program = Program(project, PORT="0", WRITE_LIMIT="9", WINDOW_MS="3600000", **settings)
        api = Api(port_of(program)).with_header("X-Client", "ann")
        create(api)
        change(api)
        check_validation(api.with_header("X-Client", "eve"))
        check_rate_limit(api)
        known = routes(project)
        assert (len(known), api.uncovered(known)) == (10, set())
        assert program.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM


@pytest.mark.slow
def test_all_routes_with_sqlite(tmp_path: Path) -> None:
    database = tmp_path / "todos.sqlite3"
    all_routes(new_project(tmp_path, "sqlite"), DATA_DIR=str(tmp_path))
    with closing(sqlite3.connect(database)) as connection, connection:
        rows = connection.execute("SELECT id, title, done, due FROM todos").fetchall()
    assert rows == [(2, "Tee für zwei", 1, "2026-02-01")]


def test_all_routes_with_postgresql(tmp_path: Path, postgres: str) -> None:
    project = new_project(tmp_path, "postgres")
    migrate(project, postgres)
    all_routes(project, DATABASE_URL=postgres)


@pytest.mark.slow
def test_acknowledged_writes_are_not_lost(tmp_path: Path) -> None:
    """A failed delete must not roll back concurrent inserts by other clients."""
    project = new_project(tmp_path, "sqlite")
    with killing_programs():
        program = Program(
            project, PORT="0", WRITE_LIMIT="9999", TODO_DB=str(tmp_path / "todos.sqlite3")
        )
        port = port_of(program)

        def write(_: int) -> list[int]:
            with Client(port) as client:
                responses = [
                    client.request("/todos", method="POST", body=b'{"title": "tea"}')
                    for _ in range(20)
                ]
            assert {response.status for response in responses} == {201}
            return [json.loads(response.body)["id"] for response in responses]

        def delete(_: int) -> set[int]:
            with Client(port) as client:
                return {client.request("/todos/999999", method="DELETE").status for _ in range(20)}

        with ThreadPoolExecutor(12) as threads:
            deleted = threads.map(delete, range(6))
            written = {id for ids in threads.map(write, range(6)) for id in ids}
            assert set().union(*deleted) == {404}
        there = {todo["id"] for todo in Api(port).get("/todos")[1]["todos"]}
        assert (len(written), written - there) == (120, set())


@pytest.mark.slow
@pytest.mark.parametrize("database", ["sqlite", *slow("postgres")])
def test_startup_failure_exits_with_status_1(database: str, tmp_path: Path) -> None:
    """A process manager needs the exit status to detect the failure."""
    project = new_project(tmp_path, database)
    url = f"sqlite:{tmp_path / 'todos.sqlite3'}"
    missing = str(tmp_path / "missing" / "todos.sqlite3")
    with killing_programs(), socket.create_server(("", 0)) as taken:
        port = str(taken.getsockname()[1])
        store = {"MESH_STORE_DIR": str(tmp_path)}
        settings = store | {"TODO_DB": url.removeprefix("sqlite:"), "DATABASE_URL": url}
        status, _, errors = Program(project, PORT=port, **settings).end()
        assert status == 1 and "Failed to start HTTP server" in errors
        settings = store | {"TODO_DB": missing, "DATABASE_URL": f"sqlite:{missing}"}
        status, _, errors = Program(project, PORT="0", **settings).end()
        assert status == 1 and "unable to open database file" in errors


def test_node_runs_the_daily_report(tmp_path: Path, postgres: str) -> None:
    project = new_project(tmp_path, "postgres")
    migrate(project, postgres)
    work = project / "work.mpl"
    work.write_text(work.read_text().replace("0 6 * * *", "* * * * * *"))
    with killing_programs(), reserved_ports(1) as (port,):
        program = Program(
            project,
            PORT="0",
            DATABASE_URL=postgres,
            MESH_CLUSTER_COOKIE="a cookie for tests",
            MESH_DISCOVERY_SEED="localhost",
            MESH_STORE=postgres,
            MESH_CLUSTER_PORT=str(port),
            MESH_NODE_NAME=f"todos@localhost:{port}",
        )
        program.error("daily report: 0 todos")


def create(api: Api) -> None:
    """Create two todos."""
    assert api.get("/todos")[1] == {"todos": [], "count": 0}
    status, salt = api.post("/todos", {"title": " salt "})
    assert (status, salt["id"], salt["title"], salt["done"], salt["due"]) == (
        201,
        1,
        "salt",
        False,
        None,
    )
    assert api.post("/todos", {"title": "tea", "due": "2026-02-01"})[1]["due"] == "2026-02-01"
    assert api.post("/todos", {"title": " "}) == (400, {"error": "title is missing"})
    assert api.get("/health") == (200, {"status": "ok", "todos": 2})


def change(api: Api) -> None:
    """Update, tag, filter and delete the todos."""
    assert api.put("/todos/2", {"title": "Tee für zwei"})[1]["title"] == "Tee für zwei"
    assert api.put("/todos/2/toggle")[1]["done"] is True
    assert [todo["id"] for todo in api.get("/todos?filter=open")[1]["todos"]] == [1]
    assert api.get("/todos?filter=best") == (400, {"error": "unknown filter: best"})
    assert api.post("/todos/2/tags", {"tag": "kitchen"}) == (201, {"tags": ["kitchen"]})
    assert api.get("/todos/2/tags") == (200, {"tags": ["kitchen"]})
    # An exact route takes precedence over one with a parameter.
    assert api.get("/todos/tags") == (200, {"kitchen": 1})
    assert api.get("/todos/two") == (400, {"error": "'two' is not a valid id"})
    assert api.delete("/todos/1") == (204, None)
    assert api.delete("/todos/1") == (404, {"error": "no todo 1"})
    assert api.get("/todos/1") == (404, {"error": "no todo 1"})
    assert api.get("/nothing") == (404, {"error": "no route for GET /nothing"})
    assert api.get("/todos/2/toggle") == (405, {"error": "no route for GET /todos/2/toggle"})


def check_validation(api: Api) -> None:
    """Check that NUL characters, missing fields and unknown ids are rejected."""
    unfit = "must not contain NUL characters"
    assert api.post("/todos", {"title": "t\0"}) == (400, {"error": f"title {unfit}"})
    assert api.post("/todos", {"title": "t", "due": "\0"}) == (400, {"error": f"due {unfit}"})
    assert api.post("/todos/2/tags", {"tag": "\0"}) == (400, {"error": f"tag {unfit}"})
    assert api.post("/todos/2/tags", {}) == (400, {"error": "tag is missing"})
    assert api.post("/todos/7/tags", {"tag": "x"}) == (404, {"error": "no todo 7"})


def check_rate_limit(api: Api) -> None:
    """Check that Ann reaches the write limit and that Bob is unaffected."""
    assert api.put("/todos/2/toggle")[0] == 200
    assert api.put("/todos/2/toggle") == (429, {"error": "slow down"})
    assert api.get("/todos/2")[0] == 200
    assert api.with_header("X-Client", "bob").put("/todos/2/toggle")[1]["done"] is True
