"""End-to-end tests of a realistic error monitoring service.

`programs/lookout` has 14 tables, 37 routes and live streams. It uses only core Mesh features,
without this implementation's extensions.
"""

import http.server
import json
import os
import shutil
import signal
import sys
import threading
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from queue import Queue
from typing import Any
from urllib.parse import quote

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support import forking
from tests.support.postgres.psql import psql
from tests.web.curl import Api, routes
from tests.web.http_client import TIMEOUT, Client
from tests.web.websocket_client import Peer

PROJECT = Path(__file__).parent / "programs" / "lookout"
PASSWORD = "correct horse"
TABLES = """
    SELECT relname FROM pg_class WHERE relkind IN ('r', 'p') AND NOT relispartition
    AND relnamespace = 'public'::regnamespace AND relname <> '_mesh_migrations'
"""


class Lookout:
    """A running Lookout service, with its ports, its database and an API client."""

    def __init__(self, program: Program, url: str) -> None:
        self.program = program
        self.database = url
        self.streams = int(program.error(r"WebSocket server listening on .*:(\d+)").group(1))
        self.port = int(program.error(r"HTTP server listening on .*:(\d+)").group(1))
        self.api = Api(self.port)

    def member(self, email: str, name: str) -> Api:
        """Register a user, log in, and return an authenticated client."""
        account = {"email": email, "name": name, "password": PASSWORD}
        assert self.api.post("/api/v1/users", account)[0] == 201
        status, session = self.api.post("/api/v1/sessions", account)
        assert (status, session["user"]["name"]) == (201, name)
        return self.api.with_header("Authorization", f"Bearer {session['token']}")

    def rows(self, sql: str) -> list[list[str]]:
        return psql(self.database, sql)

    def wait_for_events(self, count: int) -> None:
        """Wait until `count` events have been written to the database."""
        while (writer := self.api.get("/health")[1]["writer"])["written"] < count:
            assert writer["failures"] == 0, writer


@contextmanager
def webhook() -> Iterator[tuple[str, Queue[Any]]]:
    """Run a webhook receiver, and yield its URL and a queue of the received requests."""
    received: Queue[Any] = Queue()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            text = self.rfile.read(int(self.headers["Content-Length"]))
            received.put((self.path, self.headers["X-Lookout-Event"], json.loads(text)))
            self.send_response(204)
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/hook", received
        server.shutdown()


def meshc(*arguments: object, **environment: str) -> str:
    """Run a `meshc` command that must succeed, and return its output."""
    command = [sys.executable, "-m", "meshc", *map(str, arguments)]
    done = forking.run(command, capture_output=True, text=True, env=os.environ | environment)
    assert done.returncode == 0, done.stderr
    return done.stdout + done.stderr


@contextmanager
def running(path: Path, url: str) -> Iterator[Lookout]:
    """Migrate the database and run the service."""
    output = meshc("migrate", PROJECT, DATABASE_URL=url)
    assert output.endswith("Applied 7 migration(s)\n")
    settings = {"PORT": "0", "STREAM_PORT": "0", "FLUSH_MS": "20", "ALERT_MS": "100"}
    with killing_programs():
        yield Lookout(Program(path, DATABASE_URL=url, **settings), url)


@pytest.fixture
def lookout(postgres: str) -> Iterator[Lookout]:
    with running(PROJECT, postgres) as service:
        yield service


@pytest.fixture
def built_lookout(postgres: str, tmp_path: Path) -> Iterator[Lookout]:
    """Run the service from the single-file executable that `meshc build` produces."""
    project = shutil.copytree(PROJECT, tmp_path / "lookout")
    assert meshc("build", project) == f"  Compiled: {project}/lookout\n"
    with running(project / "lookout", postgres) as service:
        yield service


def test_team_workflow_covers_every_route(lookout: Lookout) -> None:
    assert len(lookout.rows(TABLES)) == 14
    ada, bob, eve = (
        lookout.member(f"{name}@x.org", name.title()) for name in ("ada", "bob", "eve")
    )
    team = create_team(ada, bob)
    project, key = create_project(ada, bob, eve, team)
    token = ada.fields["Authorization"].removeprefix("Bearer ")
    with (
        Peer(lookout.streams, f"/stream/{project}?token={token}") as stream,
        webhook() as (url, received),
    ):
        assert json.loads(stream.receive_text()) == {"kind": "hello", "project_id": project}
        chat_and_filter(lookout, bob, project, stream)
        app = lookout.api.with_header("X-Lookout-Key", key)
        issue = report_errors(lookout, app, stream)
        resolve_issue(ada, bob, project, issue, stream)
        assert app.post("/api/v1/ingest/events", report('Payment 3 of "Al" failed'))[0] == 202
        assert json.loads(stream.receive_text())["count"] == 4
        assert ada.get(f"/api/v1/issues/{issue}")[1]["issue"]["status"] == "regressed"
        lookout.wait_for_events(5)
        check_dashboard(bob, project)
        check_alerts(lookout, ada, project, url, received, stream)
    leave(lookout, ada, bob, team, project)
    known = routes(PROJECT)
    assert (len(known), ada.uncovered(known)) == (37, set())
    stop(lookout)


def stop(lookout: Lookout) -> None:
    """Send SIGTERM, and check that the service exits and has logged no errors."""
    status, _, errors = lookout.program.end(signal.SIGTERM)
    assert (status, errors.splitlines()[2:]) == (128 + signal.SIGTERM, [])


def test_no_events_are_lost_under_concurrent_load(built_lookout: Lookout) -> None:
    """Each of 25 connections sends its requests sequentially."""
    clients, each = 25, 20
    ada = built_lookout.member("ada@x.org", "Ada")
    team = ada.post("/api/v1/teams", {"slug": "shop", "name": "The shop"})[1]
    project = ada.post(f"/api/v1/teams/{team['id']}/projects", {"name": "web"})[1]
    key = f"X-Lookout-Key: {project['api_key']}\r\n"

    def report_all(client: int) -> Counter[int]:
        with Client(built_lookout.port) as connection:
            return Counter(
                connection.request(
                    "/api/v1/ingest/events",
                    method="POST",
                    body=json.dumps(report(f"{client} and {number}", group=str(client))).encode(),
                    fields=key,
                ).status
                for number in range(each)
            )

    with ThreadPoolExecutor(clients) as pool:
        assert sum(pool.map(report_all, range(clients)), Counter()) == {202: clients * each}
    built_lookout.wait_for_events(clients * each)
    assert built_lookout.rows("SELECT count(*), sum(event_count) FROM issues") == [["25", "500"]]
    sql = "SELECT count(DISTINCT id), count(DISTINCT issue_id) FROM events"
    assert built_lookout.rows(sql) == [["500", "25"]]
    stop(built_lookout)


def create_team(ada: Api, bob: Api) -> str:
    """Create a team owned by Ada, add Bob, and return the team's id."""
    assert ada.get("/api/v1/me")[1]["email"] == "ada@x.org"
    status, team = ada.post("/api/v1/teams", {"slug": "shop", "name": "The shop"})
    assert status == 201
    assert ada.post("/api/v1/teams", {"slug": "shop", "name": "Another"}) == (
        409,
        {"error": "conflict", "detail": "teams_slug_key"},
    )
    assert ada.post("/api/v1/teams", {"slug": "s"}) == (
        422,
        {
            "error": "invalid",
            "fields": {"name": "can't be blank", "slug": "should be at least 2 character(s)"},
        },
    )
    members = f"/api/v1/teams/{team['id']}/members"
    status, membership = ada.post(members, {"email": "Bob@x.org", "role": "viewer"})
    assert (status, membership["role"]) == (201, "viewer")
    assert bob.post(members, {"email": "eve@x.org", "role": "viewer"})[0] == 403
    assert ada.put(f"{members}/{membership['id']}", {"role": "member"})[1]["role"] == "member"
    listed = [(each["name"], each["role"]) for each in bob.get(members)[1]]
    assert listed == [("Ada", "owner"), ("Bob", "member")]
    assert [each["slug"] for each in bob.get("/api/v1/teams")[1]] == ["shop"]
    return str(team["id"])


def create_project(ada: Api, bob: Api, eve: Api, team: str) -> tuple[str, str]:
    """Create and configure a project, and return its id and API key."""
    projects = f"/api/v1/teams/{team}/projects"
    assert ada.post(projects, {"name": "web", "platform": "toaster"})[0] == 422
    status, made = ada.post(projects, {"name": "web", "platform": "web"})
    assert status == 201
    path = f"/api/v1/projects/{made['id']}"
    assert bob.get("/api/v1/projects")[1] == [
        {"id": made["id"], "name": "web", "platform": "web", "team": "The shop"}
    ]
    assert bob.get(path)[1]["team_id"] == team
    assert eve.get(path)[0] == 404
    assert eve.get("/api/v1/projects/7") == (404, {"error": "not_found", "detail": "no such id"})
    assert bob.get(f"{path}/settings")[1] == {
        "project_id": made["id"],
        "retention_days": 90,
        "sample_rate": 1.0,
        "notify": True,
        "webhook_url": None,
    }
    assert ada.put(f"{path}/settings", {"retention_days": "many", "webhook_url": "x"}) == (
        422,
        {
            "error": "invalid",
            "fields": {"retention_days": "is invalid", "webhook_url": "has invalid format"},
        },
    )
    changed = {"retention_days": 30, "sample_rate": 0.5}
    assert ada.put(f"{path}/settings", changed)[1].items() >= changed.items()
    assert bob.post(f"{path}/keys", {"label": "old"})[0] == 403
    status, spare = ada.post(f"{path}/keys", {"label": "old"})
    assert status == 201
    assert ada.delete(f"{path}/keys/{spare['id']}") == (204, None)
    assert ada.delete(f"{path}/keys/{spare['id']}")[0] == 404
    keys = {each["label"]: each["revoked_at"] is None for each in ada.get(f"{path}/keys")[1]}
    assert keys == {"default": True, "old": False}
    return made["id"], made["api_key"]


def chat_and_filter(lookout: Lookout, bob: Api, project: str, stream: Peer) -> None:
    """Check that streams reject invalid tokens, relay chat messages and filter by level."""
    with Peer(lookout.streams, f"/stream/{project}?token=1234") as stranger:
        assert stranger.wait_for_close() == (1008).to_bytes(2, "big") + b"rejected"
    token = bob.fields["Authorization"].removeprefix("Bearer ")
    with Peer(lookout.streams, f"/stream/{project}?token={token}") as other:
        assert json.loads(other.receive_text())["kind"] == "hello"
        other.send_text(json.dumps({"watch": project, "say": "Anybody here?"}))
        assert json.loads(stream.receive_text()) == {"kind": "said", "text": "Anybody here?"}
        other.send_text(json.dumps({"watch": project, "level": "fatal"}))
        assert json.loads(other.receive_text()) == {"kind": "watching", "level": "fatal"}
        stream.send_text(json.dumps({"watch": project, "say": "Yes, me."}))
        stream.send_text("?")
        assert json.loads(stream.receive_text()) == {"kind": "error", "text": "what?"}
        other.send_text("?")
        # "Yes, me." did not arrive first, so Bob has left the project's room.
        assert json.loads(other.receive_text())["kind"] == "error"


def report(message: str, level: str = "error", **tags: str) -> dict[str, Any]:
    frames = [{"file": "shop.py", "line": 12, "function": "pay"}]
    return {"message": message, "level": level, "frames": frames, "tags": tags}


def report_errors(lookout: Lookout, app: Api, stream: Peer) -> str:
    """Report events for two issues, and return the id of the first issue."""
    events = "/api/v1/ingest/events"
    assert lookout.api.post(events, report("x"))[0] == 401
    assert app.post(events, {"message": "x"}) == (
        422,
        {"error": "invalid", "fields": {"body": "missing field: level"}},
    )
    assert app.post(events, report("x", "terrible"))[1]["fields"] == {"level": "is invalid"}
    status, first = app.post(events, report('Payment 17 of "Ann" failed', browser="Firefox"))
    assert (status, first["new_issue"]) == (202, True)
    assert json.loads(stream.receive_text()) == {
        "kind": "event",
        "issue_id": first["issue_id"],
        "event_id": first["event_id"],
        "title": 'Payment 17 of "Ann" failed',
        "level": "error",
        "count": 1,
    }
    again = [report(f'Payment {n} of "Bo" failed', browser="Safari") for n in (18, 19)]
    batch = {"events": [*again, report("Größe ist null", "warning", release="1.2")]}
    assert app.post("/api/v1/ingest/batch", batch) == (202, {"accepted": 3, "new_issues": 1})
    assert [json.loads(stream.receive_text())["count"] for _ in range(3)] == [2, 3, 1]
    for value in (1.5, 2):
        sample = {"name": "latency", "value": value}
        assert app.post("/api/v1/ingest/metrics", sample)[0] == 202
    lookout.wait_for_events(4)
    sql = "SELECT level, message, release, tags->>'browser' FROM events ORDER BY message"
    assert lookout.rows(sql) == [
        ["warning", "Größe ist null", "1.2", ""],
        ["error", 'Payment 17 of "Ann" failed', "", "Firefox"],
        ["error", 'Payment 18 of "Bo" failed', "", "Safari"],
        ["error", 'Payment 19 of "Bo" failed', "", "Safari"],
    ]
    return str(first["issue_id"])


def resolve_issue(ada: Api, bob: Api, project: str, issue: str, stream: Peer) -> None:
    """Search for an issue, comment on it and resolve it."""
    issues = f"/api/v1/projects/{project}/issues"
    page = bob.get(f"{issues}?size=1")[1]
    assert (len(page["issues"]), page["total"]) == (1, 2)
    rest = bob.get(f"{issues}?size=1&cursor={quote(page['next'])}")[1]["issues"]
    assert {each["event_count"] for each in page["issues"] + rest} == {1, 3}
    assert [each["id"] for each in bob.get(f"{issues}?level=error,fatal")[1]["issues"]] == [issue]
    assert bob.get(f"{issues}?status=resolved")[1] == {"issues": [], "total": 0, "next": ""}

    path = f"/api/v1/issues/{issue}"
    events = bob.get(f"{path}/events")[1]
    assert [each["tags"]["browser"] for each in events].count("Safari") == 2
    assert events[0]["frames"][0]["line"] == 12
    assert len(bob.get(f"{path}/events?before={events[0]['id']}")[1]) == 2
    assert bob.get(f"{path}/tags")[1][0] == {"tag": "browser", "value": "Safari", "count": "2"}
    search = f"/api/v1/issues/search?project={project}"
    hits = bob.get(f"{search}&q=failed+payments&tag=browser:Firefox")[1]["hits"]
    assert [each["message"] for each in hits] == ['Payment 17 of "Ann" failed']
    assert 0 < hits[0]["rank"] < 1

    assert bob.post(f"{path}/comments", {"body": ""})[0] == 422
    assert bob.post(f"{path}/comments", {"body": "It was me."})[0] == 201
    full = ada.get(path)[1]
    assert (full["project"], [each["text"] for each in full["comments"]]) == ("web", ["It was me."])

    assert ada.put(path, {"status": "done"}) == (
        422,
        {"error": "invalid", "fields": {"status": "is invalid"}},
    )
    me = bob.get("/api/v1/me")[1]["id"]
    changed = ada.put(path, {"status": "resolved", "assigned_to": me})[1]
    assert (changed["status"], changed["assigned_to"]) == ("resolved", me)
    assert json.loads(stream.receive_text())["status"] == "resolved"


def check_dashboard(bob: Api, project: str) -> None:
    """Check all four dashboard endpoints."""
    path = f"/api/v1/projects/{project}/dashboard"
    for unit in ("day", "hour"):
        assert bob.get(f"{path}/volume?by={unit}")[1]["total"] == 5
    assert bob.get(f"{path}/levels")[1] == {"levels": {"error": 4, "warning": 1}}
    top = bob.get(f"{path}/top?at_least=2")[1]["top"]
    assert [(each["events"], each["comments"]) for each in top] == [(4, 1)]
    (latency,) = bob.get(f"{path}/metrics")[1]["metrics"]
    assert (latency["samples"], latency["average"]) == (2, 1.75)
    assert latency["lowest"] <= latency["highest"] <= 3.5


def check_alerts(
    lookout: Lookout, ada: Api, project: str, url: str, received: Queue[Any], stream: Peer
) -> None:
    """Trigger an alert rule, and check that the stream and the webhook report a single alert."""
    path = f"/api/v1/projects/{project}"
    assert ada.put(f"{path}/settings", {"webhook_url": url})[0] == 200
    rule = {"name": "Many errors", "level": "error", "threshold": 3}
    assert ada.post(f"{path}/alert-rules", rule | {"threshold": 0})[0] == 422
    assert ada.post(f"{path}/alert-rules", rule)[1]["enabled"] is True
    alert = json.loads(stream.receive_text())["alert"]
    assert alert["message"] == "Many errors: 4 events in 5 minutes"
    assert received.get(timeout=TIMEOUT) == (f"/hook?project={project}", "alert", alert)
    assert ada.get(f"{path}/alerts?status=open")[1] == [alert]
    assert ada.put(f"/api/v1/alerts/{alert['id']}/acknowledge")[1]["status"] == "acknowledged"
    again = ada.put(f"/api/v1/alerts/{alert['id']}/acknowledge")
    assert again == (409, {"error": "conflict", "detail": "the alert is acknowledged"})
    assert ada.put(f"/api/v1/alerts/{alert['id']}/resolve")[1]["status"] == "resolved"
    times = "acknowledged_at >= triggered_at, resolved_at >= acknowledged_at"
    assert lookout.rows(f"SELECT {times} FROM alerts") == [["t", "t"]]


def leave(lookout: Lookout, ada: Api, bob: Api, team: str, project: str) -> None:
    """Remove Bob from the team and log him out."""
    members = f"/api/v1/teams/{team}/members"
    ids = {each["name"]: each["id"] for each in ada.get(members)[1]}
    assigned = "SELECT count(assigned_to) FROM issues"
    assert lookout.rows(assigned) == [["1"]]
    assert ada.delete(f"{members}/{ids['Bob']}") == (204, None)
    assert lookout.rows(assigned) == [["0"]]
    assert ada.delete(f"{members}/{ids['Ada']}")[0] == 404
    assert bob.get(f"/api/v1/projects/{project}")[0] == 404
    assert bob.delete("/api/v1/sessions") == (204, None)
    assert bob.get("/api/v1/me") == (
        401,
        {"error": "unauthorized", "detail": "the session is over"},
    )
