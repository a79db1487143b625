"""The page of `meshc observe --web`, in Chromium and with real nodes."""

import hashlib
import json
import re
import shlex
import signal
import sys
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

import meshc
from meshc.tools.dashboard import monitor, observe_client
from meshc.tools.dashboard.leases import LeaseTable
from meshc.tools.dashboard.server import Server
from meshrt.cluster.wire.messages import StatusReply
from meshrt.process.observe import runtime_metrics as metrics
from meshrt.process.observe.metrics import Metric
from tests.cluster.mesh_programs import COOKIE, Program, killing_programs
from tests.cluster.observed_keys import HOSTILE, key_nodes
from tests.cluster.observed_rooms import ROOMS, RoomNode, block_rooms, node_names, older_node
from tests.cluster.store_cluster import wait_until
from tests.support.admin_replies import node_status
from tests.support.free_ports import reserved_ports
from tests.web.browser import Browser, Page, running_browser
from tests.web.dashboard import running_dashboard

STATIC = Path(meshc.__file__).parent / "tools" / "dashboard" / "static"
MARKUP = "<img src=x onerror=alert(1)>"

PROGRAM = f"""\
service Till do
  fn init() = 5

  call Jam(by :: Int) :: Int do |cents|
    (cents, cents / by)
  end
end

actor customer(shop :: Pid) do
  println("${{Till.jam(Supervisor.child(shop, "till"), 0)}}")
end

supervisor Shop do
  child till do
    start: fn -> Till.start() end
  end
end

actor hoarder(text :: String) do
  receive do
    "print" -> println(text)
  end
end

fn main() do
  let _ = Node.start(Env.args().get(0), "{COOKIE}")
  for peer in Env.args().drop(1) do
    let _ = Node.connect(peer)
  end
  let shop = spawn(Shop)
  let hoarder = spawn(hoarder, "x".repeat(3000000))
  let _ = Process.register("{MARKUP}", hoarder)
  let _ = Process.register("\\u{{202e}}" <> "w".repeat(5000), shop)
  let _ = Process.register("${{hoarder}}", Till.start())
  send(hoarder, "unread")
  println("ready")
  for _ in IO.lines() do
    let _ = spawn(customer, shop)
  end
end
"""


def test_vendored_files_match_their_checksums() -> None:
    listed = re.findall(r"^(\w{64})  (.+)$", (STATIC / "uPlot.LICENSE.txt").read_text(), re.M)
    assert listed == [
        (hashlib.sha256(path.read_bytes()).hexdigest(), path.name)
        for path in sorted(STATIC.glob("*.min.*"))
    ]


def test_scripts_never_parse_text_as_markup_or_code() -> None:
    unsafe = re.compile(r"(inner|outer|Adjacent|set)HTML|document\.write|DOMParser|\beval\(")
    scripts = sorted(STATIC.glob("*.js"))
    assert scripts
    assert [path.name for path in scripts if unsafe.search(path.read_text())] == []


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    """Provide one browser for all tests, because its start takes most of a test's time."""
    with running_browser() as started:
        yield started


@pytest.fixture
def nodes(tmp_path: Path) -> Iterator[dict[str, Program]]:
    """Provide the connected nodes `a`, `b` and `c`, by their full names."""
    path = tmp_path / "main.mpl"
    path.write_text(PROGRAM)
    with reserved_ports(3) as ports, killing_programs():
        started: dict[str, Program] = {}
        for letter, port in zip("abc", ports, strict=True):
            name = f"{letter}@127.0.0.1:{port}"
            started[name] = Program(path, name, *started, MESH_CRASH="stack")
            started[name].expect("ready")
        yield started


def wait_for_text(page: Page, selector: str, text: str) -> None:
    page.wait(f"{_elements(selector, text)}.length")


def click(page: Page, selector: str, text: str) -> None:
    """Click the element as soon as it exists. One script does both, so no render intervenes."""
    page.wait(f"{_elements(selector, text)}.some(element => (element.click(), true))")


def _elements(selector: str, text: str) -> str:
    everything = f"[...document.querySelectorAll({json.dumps(selector)})]"
    return f"{everything}.filter(element => element.textContent.includes({json.dumps(text)}))"


@pytest.mark.external
def test_page_follows_a_cluster_through_a_crash_and_a_node_loss(
    browser: Browser, nodes: dict[str, Program]
) -> None:
    a, b, c = nodes
    with running_dashboard(a) as (tool, url):
        page = browser.open(url.partition("#")[0] + "#token=wrong")
        page.value(
            """window.problems = []
            addEventListener("securitypolicyviolation", e => problems.push(e.violatedDirective))
            addEventListener("error", e => problems.push(e.message))
            addEventListener("unhandledrejection", e => problems.push(String(e.reason)))"""
        )
        wait_for_text(page, "main", "Wrong access token")
        page.value(f"location.href = {json.dumps(url)}")
        page.wait("document.querySelectorAll('.topology :is(.node.up, line.up)').length === 3 + 3")

        nodes[b].write("crash")
        # The caller crashes last, but the page puts the cause first.
        wait_for_text(page, "nav .badge", "2")
        wait_for_text(page, ".notice", "main.mpl:5,")
        click(page, ".notice", "Crash on b")
        wait_for_text(page, ".crash:first-child h2", "division by zero")
        wait_for_text(page, ".crash:first-child pre", "in Till.Jam")
        wait_for_text(page, ".crash:last-child .badge", "caused by main.mpl:5")

        click(page, ".crash a", "b")
        wait_for_text(page, "tbody tr:first-child", MARKUP)
        wait_for_text(page, "tbody .badge", "\\u{202e}" + "w" * 79 + "…")
        # Another process has this pid as its name.
        click(page, "tbody tr:first-child .pid", "")
        wait_for_text(page, "aside .frames", "hoarder")
        click(page, "aside .button", "Close")
        page.wait("!document.querySelector('aside')")
        click(page, ".button", "Measure memory")
        wait_for_text(page, "tbody tr:first-child", "3 MB")
        page.wait("document.querySelector('input')")
        page.type("input", MARKUP)
        wait_for_text(page, "aside .frames", "hoarder")
        wait_for_text(page, "aside dd", MARKUP)
        wait_for_text(page, "aside dd", "about 3 MB")
        assert page.value("document.querySelectorAll('main img').length") == 0
        page.value("location.hash = location.hash.replace(/process=[^&]*/, 'process=absent')")
        wait_for_text(page, "aside h2", "No such process")

        page.resize(360, 700)
        for view, selector, text in [
            ("Supervisors", ".tree .leaf", "1 restart"),
            ("Charts", ".chart:has(canvas)", "Memory"),
            ("Entities", "main", "No entities"),
            ("Watches", "main", "No watches"),
            ("Workflows", "main", "No workflows"),
            ("HTTP", "main", "No HTTP requests"),
            ("Leases", "main", "No leases"),
            ("Clients", "main", "No clients"),
            ("Overview", ".tiles", "3 of 3"),
        ]:
            click(page, "nav a", view)
            wait_for_text(page, selector, text)
            page.wait("document.documentElement.scrollWidth <= 360")

        nodes[c].kill()
        wait_for_text(page, ".node.down title", c)
        wait_for_text(page, ".tiles", "2 of 3")

        tool.kill()
        wait_for_text(page, "#alert", "cannot reach meshc observe")
        assert page.value("problems") == []
        loaded = page.value("performance.getEntriesByType('resource').map(entry => entry.name)")
        assert [name for name in loaded if not name.startswith(url.partition("#")[0])] == []


Readings = dict[str, dict[Any, Any]]


def healthy_readings() -> dict[Any, dict[tuple[str, ...], float]]:
    return {
        metrics.READINESS_STATUS: {("ready",): 1},
        metrics.STORE_COMMIT_AGE: {(): 0.1},
        metrics.ENTITY_SHARDS: {("Main.Cart",): 85},
        metrics.ENTITIES_ACTIVE: {("Main.Cart",): 40},
        metrics.ENTITY_BACKLOG: {("Main.Cart",): 3},
        metrics.ENTITY_BACKLOG_AGE: {("Main.Cart",): 0.1},
    }


@pytest.fixture
def scripted(monkeypatch: pytest.MonkeyPatch) -> Iterator[tuple[Readings, str]]:
    """Provide the metrics of three imaginary nodes, which a test can change, and the page's URL.

    A string in place of a metric names another field of the snapshot.
    """
    readings = {name: healthy_readings() for name in "abc"}

    def status(target: str, *_: object) -> StatusReply:
        return node_status(target, *(name for name in readings if name != target))

    def snapshot(_subject: str, _key: str, _limit: int, target: str, *_: object) -> dict[str, Any]:
        reading = dict(readings[target])
        fields = {name: reading.pop(name) for name in list(reading) if isinstance(name, str)}
        families = [metric.snapshot(values) for metric, values in reading.items()]
        none = {"total": 0, "entries": []}
        return {"metrics": families, "crashes": [], "leases": none, "clients": none, **fields}

    monkeypatch.setattr(monitor, "query_status", status)
    monkeypatch.setattr(monitor, "INTERVAL", 0.1)
    monkeypatch.setattr(observe_client, "query_subject", snapshot)
    watcher = monitor.Monitor(lambda: COOKIE, 60)
    watcher.start("a")
    with Server(watcher, 0, print) as server:
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield readings, f"http://127.0.0.1:{server.server_address[1]}/#token={server.token}"
        server.shutdown()
        thread.join()
    monkeypatch.setattr(monitor, "IDLE_TIMEOUT", 0)
    for node in watcher._nodes.values():
        if node.thread is not None:
            node.thread.join(60)


@pytest.mark.external
def test_banner_reports_an_outage_and_a_backlog_until_they_end(
    browser: Browser,
    scripted: tuple[Readings, str],
) -> None:
    readings, url = scripted
    outage = {
        metrics.READINESS_STATUS: {("failing",): 1},
        metrics.READINESS_CHECK: {("entity_store",): 0, (MARKUP,): 0},
        metrics.STORE_COMMIT_AGE: {(): 42},
    }
    page = browser.open(url)
    wait_for_text(page, ".tiles", "3 of 3")
    assert page.value("document.querySelector('#banner').textContent") == ""

    readings["a"][metrics.STORE_ERRORS] = errors = {("fetch",): 0}

    def reports_errors() -> bool:
        errors["fetch",] += 10
        return "Store operations fail on a" in page.value("document.body.textContent")

    wait_until(reports_errors, "the banner reports the errors")

    # The store counts even if the program has replaced the check `entity_store`.
    readings["b"][metrics.STORE_COMMIT_AGE] = {(): 9}
    wait_for_text(page, "#banner", "The store is unavailable to bNo commit for 9 s")
    wait_for_text(page, ".tiles .bad", "2 of 3")

    for node in readings.values():
        node |= outage
    wait_for_text(page, "#banner", "No node has committed for 42 s")
    wait_for_text(page, "#banner", "a, b and c are not ready")
    wait_for_text(page, "#banner", f"the check {MARKUP} fails and no access to the store")
    wait_for_text(page, ".tiles .bad", "0 of 3")

    readings["c"] |= {
        metrics.ENTITY_BACKLOG: {("Main.Cart",): 200_000},
        metrics.ENTITY_BACKLOG_AGE: {("Main.Cart",): 300},
        metrics.ENTITY_SET_ASIDE: {("Main.Cart",): 2},
    }
    wait_for_text(page, "#banner", "200,006 messages waiting, the oldest for 5 min")
    readings["a"][metrics.ENTITY_VIEW_OTHER_ROWS] = {("order",): 30, ("sale",): 0}
    readings["b"][metrics.ENTITY_VIEW_OTHER_ROWS] = {("order",): 1200}
    wait_for_text(page, "#banner", "Another build has written 1,200 rows of the view order")
    click(page, "#banner a", "2 messages set aside in Cart")
    wait_for_text(page, ".entities tbody tr:last-child", "200,0005 min")
    page.resize(360, 700)
    page.wait("document.documentElement.scrollWidth <= 360")

    readings |= {name: healthy_readings() for name in readings}
    page.wait("!document.querySelector('#banner').textContent")


@pytest.mark.external
def test_page_adds_up_the_subscribers_and_the_cost_of_each_watch(
    browser: Browser, scripted: tuple[Readings, str]
) -> None:
    readings, url = scripted
    for node in readings.values():
        node |= {
            metrics.WATCHERS: {("Board.page",): 40, (MARKUP,): 0},
            metrics.WATCH_PROJECTIONS: {("Board.page",): 2},
            metrics.WATCH_EVALUATIONS: {("Board.page",): 100},
            metrics.WATCH_SECONDS: {("Board.page",): 0.5},
            metrics.WATCH_BYTES: {("Board.page",): 3000},
        }
    page = browser.open(f"{url}&view=watches")
    wait_for_text(page, ".heading", "120 subscribers")
    cells = "[...document.querySelectorAll('tbody td')].map(cell => cell.textContent)"
    assert page.value(cells) == [
        *("Board.page", "120", "6", "300", "5 ms", "1.5 s", "9 kB"),
        *(MARKUP, "0", "0", "0", "–", "0 ms", "0 B"),
    ]
    wait_for_text(page, ".chart:has(canvas)", "Subscribers of watches")
    page.resize(360, 700)
    page.wait("document.documentElement.scrollWidth <= 360")


class Traffic(Metric):
    """A node's request histogram, which records the same requests again at each poll."""

    def __init__(self, *requests: tuple[str, int, float]) -> None:
        model = metrics.HTTP_DURATION
        super().__init__(model.kind, model.name, model.help, model.labels, model.buckets)
        self.requests = requests

    def snapshot(self, collected: Any = None) -> dict[str, Any]:
        for route, status, seconds in self.requests:
            self.observe(("GET", route, str(status)), seconds)
        return super().snapshot()


@pytest.mark.external
def test_page_shows_errors_routes_leases_and_clients(
    browser: Browser, scripted: tuple[Readings, str], monkeypatch: pytest.MonkeyPatch
) -> None:
    readings, url = scripted
    readings["a"][Traffic(("/items/:id", 500, 0.07), *[("/items/:id", 200, 0.002)] * 8)] = None
    readings["b"][Traffic(("/items/:id", 503, 0.07), (MARKUP, 200, 60))] = None
    lease = {"name": MARKUP, "token": 7, "owner": "a", "waiters": 0, "waited_seconds": 0}
    holder = {"pid": "<0.9>", "seconds": 42, "has_exited": False}
    readings["a"]["leases"] = {"total": 1, "entries": [lease | {"holder": holder}]}
    readings["b"]["leases"] = {"total": 1, "entries": [lease | {"waiters": 3}]}
    page = browser.open(url)
    # Of the 11 requests in a poll, 2 fail. The mean of the nodes' shares would be 31%.
    page.wait("/responses1[789]/.test(document.querySelector('.tiles .bad')?.textContent)")
    # A node that answers late still counts for the cluster, and one that has stopped does not.
    assert page.value(
        """import("./figures.js").then(({FIGURES, overallHistory}) => {
          const node = (...rows) => ({state: "up", samples: rows.map(
            ([time, creation, server_errors]) => ({time, creation, server_errors}))})
          const late = node([0, 1, 0], [1, 1, 2], [9, 1, 18])
          const restarted = node([0, 1, 0], [1, 1, 5], [8, 2, 70], [9, 2, 71])
          return overallHistory(FIGURES.errors, [late, restarted], [1, 6, 9])
        })"""
    ) == [7, 2, 3]
    click(page, ".notice", "5xx responses on 2 nodes")
    wait_for_text(page, "tbody tr:first-child", "/items/:id")
    click(page, "th a", "p95")
    wait_for_text(page, "tbody tr:first-child", f"GET{MARKUP}")
    wait_for_text(page, "tbody tr:first-child", "60 s> 10 s")
    click(page, ".choices a", "b")
    wait_for_text(page, "tbody tr:last-child", "70 ms75 ms97.5 ms99.5 ms")
    wait_for_text(page, ".chart .heading", "Share of 5xx responses50%")
    page.resize(360, 700)
    page.wait("document.documentElement.scrollWidth <= 360")

    click(page, "nav a", "Leases")
    wait_for_text(page, "tbody tr", f"{MARKUP}held42 sa<0.9>7b \N{MULTIPLICATION SIGN} 3")
    readings["a"]["leases"] = {"total": 0, "entries": []}
    wait_for_text(page, "tbody tr", "no holder")
    assert page.value("document.querySelector('#banner').textContent") == ""
    merge = LeaseTable.merge
    monkeypatch.setattr(
        LeaseTable, "merge", lambda table, nodes, now: merge(table, nodes, now + 60)
    )
    wait_for_text(page, "#banner", f"No holder for the lease {MARKUP}3 contenders waiting")
    assert page.value("document.querySelectorAll(':is(main, #banner) img').length") == 0

    counts = dict.fromkeys(("connected_seconds", "requests", "open_requests", "subscriptions"), 1)
    idle = {"name": "0", "address": "10.0.0.1:9", "queued_bytes": 0, **counts}
    slow = idle | {"name": MARKUP, "queued_bytes": 3_000_000}
    readings["a"]["clients"] = {"total": 10_000, "entries": [idle] * 200}
    readings["b"]["clients"] = {"total": 1, "entries": [slow]}
    click(page, "nav a", "Clients")
    click(page, ".choices a", "All nodes")
    wait_for_text(page, ".heading", "The busiest 200 of 10,001")
    wait_for_text(page, "tbody tr:first-child", f"{MARKUP}b10.0.0.1:91 s1113 MB")
    page.wait("document.documentElement.scrollWidth <= 360")


WORKFLOWS = f"""\
@python("marked.fail") fn fail(text :: String) -> Int ! String

@step(retries: 0) fn parse(text :: String) -> Int do
  let _ = fail(text)
  panic(text)
end

@workflow fn child(text :: String) = parse(text)

@workflow fn parent(secret :: String) do
  for _ in 0..250 do
    let _ = Workflow.now()
  end
  let _ = Workflow.await(Workflow.start("{MARKUP}", child, "{MARKUP}"), 60000)
  Workflow.sleep(86400000)
end

fn main() do
  let _ = Node.start(Env.args().get(0), "{COOKIE}")
  Workflow.signal(Workflow.start("first", parent, "a secret"), Signal.of("tip"), "a secret")
  println("ready")
end
"""


@pytest.mark.external
def test_page_lists_runs_and_draws_their_timelines(browser: Browser, tmp_path: Path) -> None:
    path = tmp_path / "main.mpl"
    path.write_text(WORKFLOWS)
    (tmp_path / "marked.py").write_text("def fail(file): exec(compile('1 / 0', file, 'exec'))")
    with reserved_ports(1) as ports, killing_programs():
        name = f"a@127.0.0.1:{ports[0]}"
        Program(path, name, MESH_STORE=f"sqlite:{tmp_path}/store.db").expect("ready")
        with running_dashboard(name) as (_, url):
            page = browser.open(f"{url}&view=entities")
            wait_for_text(page, "main", "No entities")
            click(page, "#banner a", "1 blocked run of child")
            click(page, "tbody .pid", MARKUP)
            wait_for_text(page, ".failure", f"failed after 1 attempt: {MARKUP}")
            wait_for_text(page, ".operation.blocked:has(rect)", "step parse")
            wait_for_text(page, ".traceback[open] pre", f'File "{MARKUP}", line 1')
            assert page.value("document.querySelectorAll('main img').length") == 0

            click(page, "dd a", "parent first")
            wait_for_text(page, ".operation.pending", "wakes in 23 h 59 min")
            wait_for_text(page, ".heading", "Operations 53 to 252 of 252")
            wait_for_text(page, ".operation a", f"child {MARKUP}")
            wait_for_text(page, "dd div", "tip :: String")
            assert "secret" not in page.value("document.body.textContent")
            click(page, "a.button", "First")
            wait_for_text(page, ".heading", "Operations 1 to 200 of 252")
            page.resize(360, 700)
            page.wait("document.documentElement.scrollWidth <= 360")

            click(page, "nav a", "Workflows")
            page.wait("document.querySelectorAll('tbody .pid').length === 2")
            page.type("input", "fir")
            page.wait("document.querySelectorAll('tbody .pid').length === 1")
            assert page.value("document.querySelectorAll('button').length") == 0


CONTROLLED = f"""\
@step(retries: 0) fn flaky(path :: String) -> Bool do
  if !File.exists(path) do
    Workflow.retry("not yet")
  end
  true
end

@workflow fn job(path :: String) -> Int ! String do
  let _ = flaky(path)
  Err("a secret at https://ann:hunter2@example.com")
end

@workflow fn waiter(is_committed :: Bool) do
  if is_committed do
    Workflow.commit()
  end
  Workflow.sleep(86400000)
end

fn note(text :: String) = %{{"note" => text}}

fn main() do
  let _ = Node.start(Env.args().get(0), "{COOKIE}")
  let _ = Workflow.start("{MARKUP}", job, Env.args().get(1), tags: note("{MARKUP}"))
  let _ = Workflow.start("open", waiter, false, tags: note("a=b"))
  let _ = Workflow.start("committed", waiter, true)
  println("ready")
end
"""


@pytest.mark.external
def test_page_resumes_cancels_and_pauses_after_confirmation(
    browser: Browser, tmp_path: Path
) -> None:
    path, repaired = tmp_path / "main.mpl", tmp_path / "repaired"
    path.write_text(CONTROLLED)
    with reserved_ports(1) as ports, killing_programs():
        name = f"a@127.0.0.1:{ports[0]}"
        Program(path, name, str(repaired), MESH_STORE=f"sqlite:{tmp_path}/s.db").expect("ready")
        with running_dashboard(name, "--control", "--show-values") as (_, url):
            page = browser.open(f"{url}&view=workflows")

            def confirm(selector: str, label: str) -> None:
                click(page, selector, label)
                click(page, "dialog[open] [value=confirm]", label)

            confirm("tr[data-key='Main.job'] button", "Pause")
            wait_for_text(page, "td.subject", "workflow job paused")
            click(page, "tbody .pid", MARKUP)
            wait_for_text(page, ".failure", "not yet")
            wait_for_text(page, ".failure code", f"workflows resume job {shlex.quote(MARKUP)}")
            repaired.touch()
            confirm(".run button", "Resume run")
            wait_for_text(page, ".title", "for job to be unpaused")
            assert page.value("document.querySelectorAll(':is(main, dialog) img').length") == 0
            click(page, "nav a", "Workflows")
            confirm("tr[data-key='workflow Main.job'] button", "Unpause")
            click(page, "td.number a.failed", "1")
            page.wait("document.querySelectorAll('tbody .pid').length === 1")
            click(page, "tr:has(span.failed) .pid", MARKUP)
            wait_for_text(page, ".failure", 'Failed: the workflow returned Err("a secret at')
            wait_for_text(page, ".failure p", "cannot be resumed")
            assert "not yet" not in page.value("document.querySelector('.run').textContent")
            wait_for_text(page, "dd", 'Err("a secret at https://***@example.com")')
            click(page, "dd a.badge", f"note={MARKUP}")
            wait_for_text(page, ".filters", "note=<img")
            wait_for_text(page, "tbody:has(tr:only-child) .pid", MARKUP)

            click(page, "nav a", "Workflows")
            page.wait("document.querySelectorAll('tbody .pid').length === 3")
            page.type("[name=tag]", "note=a=b")
            click(page, "tbody:has(tr:only-child) .pid", "open")
            click(page, ".run button", "Cancel run")
            click(page, "dialog[open] button", "Go back")
            confirm(".run button", "Cancel run")
            wait_for_text(page, ".title .badge", "cancelled")
            page.wait("!document.querySelector('dialog[open]')")
            click(page, "nav a", "Workflows")
            click(page, "tbody .pid", "committed")
            confirm(".run button", "Cancel run")
            wait_for_text(page, "dialog .failure", "Refused: the run has passed Workflow.commit()")
        with running_dashboard(name) as (_, url):
            # The browser cannot ask for the values itself.
            page = browser.open(f"{url}&view=entities")
            wait_for_text(page, "main", "No entities")
            path = json.dumps(f"runs?node={name}&status=failed&values=show")
            reply = page.value(f"import('./api.js').then(api => api.request({path}, 40000))")
            assert [run["error"] for run in reply["runs"]] == ["the workflow returned Err(String)"]


@pytest.mark.external
def test_page_shows_keys_their_moves_and_a_stalled_round(browser: Browser, tmp_path: Path) -> None:
    with node_names() as names:
        a = RoomNode(names[0])
        a.perform("gauge")
        a.perform("hold", tmp_path / "released")
        b = RoomNode(names[1], a)
        b.wait_for_keys_from(a)
        moving = int(b.metrics()[f"keys_in_transit Main.Room {a.name}"])
        a.perform("leave")
        with running_dashboard(a.name) as (_, url):
            page = browser.open(f"{url}&view=keys")
            wait_for_text(page, ".heading", f"{moving} keys in transit")
            wait_for_text(page, ".keys .badge.one-sided", f"{moving}")
            wait_for_text(page, ".keys .badge.down", "unsendable")
            wait_for_text(page, ".keys .badge", "caller")
            (tmp_path / "released").touch()
            wait_for_text(page, "main", "No key is on its way")
            wait_for_text(page, ".keys .heading", f"Room{ROOMS} keys on 2 hosts")

            c = RoomNode(names[2], a, b)
            wait_until(lambda: c.metrics()["level_ratio"] == 1, "the third node has joined")
            c.process.send_signal(signal.SIGSTOP)
            b.process.send_signal(signal.SIGTERM)
            wait_for_text(page, "#banner", "Keys cannot move")
            wait_for_text(page, "#banner", " for c.")
            wait_for_text(page, ".keys .badge.leaving", "leaving 0%")
            wait_for_text(page, ".keys .badge.down", "down")


@pytest.mark.external
def test_page_shows_blocked_keys_with_the_reason_and_the_remedy(browser: Browser) -> None:
    with node_names() as names:
        older = older_node(names[0])
        b = RoomNode(names[1], names[0])
        block_rooms(older, b.name)
        with running_dashboard(b.name) as (_, url):
            page = browser.open(f"{url}&view=keys")
            wait_for_text(page, "#banner", f"{ROOMS} blocked keys of Room")
            wait_for_text(page, "#banner", "that wrote it, or deploy a build with upgrade.")
            wait_for_text(page, "#banner", "this build cannot read the state of Room(")
            wait_for_text(page, ".keys .badge.down", f"{ROOMS}")
            wait_for_text(page, "th", "Time to move all keys")
            click(page, "nav a", "Processes")
            click(page, "a.pid", '<Room("room 1").')
            wait_for_text(page, "aside", "This key has no process")


@pytest.mark.external
@pytest.mark.skipif(sys.platform != "linux", reason="needs /proc")
def test_page_lists_the_workers_and_counts_their_memory(browser: Browser) -> None:
    with killing_programs():
        node = Program(Path(__file__).parents[1] / "cluster" / "programs" / "busy_workers")
        name = node.match("up (.*)")[1]
        node.expect("holding")
        with running_dashboard(name) as (_, url):
            page = browser.open(url)
            # The node itself has less than 200 MB.
            page.wait("/Memory[2-9]\\d\\d MB/.test(document.querySelector('.tiles')?.textContent)")
            click(page, "nav a", "Processes")
            wait_for_text(page, "tbody tr:first-child", "Python process1")


@pytest.mark.external
def test_page_ranks_and_opens_the_keys_of_the_cluster(browser: Browser, tmp_path: Path) -> None:
    with key_nodes(tmp_path) as (a, b, c):
        a.perform("large", "plans")
        a.perform("hall", HOSTILE)
        b.start("think", "plans")
        with running_dashboard(c.name) as (_, url):
            # The browser cannot ask for values.
            page = browser.open(f"{url}&view=processes&values=show")
            page.wait("document.querySelector('input')")
            page.type("input", 'Board("plans")')
            wait_for_text(page, "aside dd", "kB stored")
            wait_for_text(page, "aside dd", "%")
            wait_for_text(page, "aside p", "Cards. Start the dashboard with --show-values")
        with running_dashboard(c.name, "--show-values") as (_, url):
            page = browser.open(f"{url}&view=keys")
            click(page, "tbody tr:first-child .pid", 'Board("plans")')
            wait_for_text(page, "aside pre", "… 4990 more}, pin: Pin(…)")
            click(page, ".choices a", "Largest")
            click(page, "tbody tr:first-child .pid", MARKUP)
            wait_for_text(page, "aside h2", "\\u{1b}[31m\\t\\u{202e})")
            wait_for_text(page, "aside pre", "xxx…")
            assert page.value("document.querySelectorAll('main img').length") == 0
            page.type("input", 'Board("absent")')
            wait_for_text(page, "aside dd", "not in memory")
            page.resize(360, 700)
            page.wait("document.documentElement.scrollWidth <= 360")
            a.kill()
            wait_for_text(page, ".card p", "Without the keys of a")
