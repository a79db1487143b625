"""Soak test of `samples/shop`: three nodes on replicated PostgreSQL, with faults and upgrades.

Usage: ./scripts/check soak shop [--minutes N] [--seed S]

Customers fill carts, and pay through a provider that fails, loses responses, answers late and
declines. The seed determines the carts and the faults, but not their exact timing. The test needs
Linux.

Two nodes are killed, paused, upgraded to a build with new default fields, and rolled back. A
restart resets a node's memory, so the first node is spared until the final rolling upgrade. Twice,
the primary database crashes, its replica is promoted, and a new replica is attached. Python workers
are killed while they render invoices, and each invoice must equal the one that the test renders.

A periodic audit checks that no acknowledged order is lost or doubled, that no report has run twice,
and that no run is blocked. These checks follow at the end:

* Each item is on its shelf or in exactly one order.
* Each order has exactly one charge of the right amount, and every other charge was refunded.
* All runs have finished. More than half of the scheduled reports ran, and the last has the revenue.
* In a run of at least `MIN_MINUTES`, the first node's memory (`growth`) and the store (`ledger`)
  level off.

After a failure, the test prints the name of a folder with the logs of all nodes.
"""

import argparse
import io
import json
import os
import random
import resource
import shutil
import signal
import sys
import tempfile
import threading
import time
from collections import Counter, defaultdict
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import ExitStack, closing, redirect_stdout, suppress
from functools import partial
from http.client import HTTPConnection, HTTPException
from itertools import count
from pathlib import Path
from typing import Any

from meshrt.durable.store.interface import ID_LIFETIME
from meshrt.durable.store.tables import RESET_EXPIRY
from tests.cluster.mesh_programs import COOKIE, Program, killing_programs
from tests.soak.database import Database
from tests.soak.growth import judge
from tests.soak.ledger import PRICES, Items, Ledger, last_thirds, store_levels_off, total
from tests.soak.members import Failed
from tests.soak.provider import Provider, serving
from tests.support.conda_forge import Missing
from tests.support.free_ports import free_ports
from tests.support.os_processes import descendants, status_fields
from tests.support.postgres.databases import Unavailable

SAMPLE = Path(__file__).parents[2] / "samples" / "shop"

# A customer is idle for most of its period, so moderate delays do not change the load.
CUSTOMERS, CARTS_PER_SECOND = 30, 2

# In seconds. `TIMEOUT` is long, so that a slow machine does not fail the test.
TIMEOUT, RESERVATION, RETENTION, RUN_RETENTION, AUDIT_INTERVAL = 480, 15, 240, 60, 15

# The store keeps the id of each entity call of a workflow for 24 hours, and no setting changes
# that. Like the other retentions, it must be much shorter than the run.
ID_RETENTION = 120
_CONSTANTS = {
    "meshrt.durable.store.tables.RESET_EXPIRY": RESET_EXPIRY.replace(
        str(ID_LIFETIME), str(ID_RETENTION * 1000)
    )
}

WARM_UP = RETENTION + 11 * 60
"""The seconds for which a cart occupies the store: first as an order, and then as a tombstone."""

MIN_MINUTES = 40
"""The shortest run that judges growth. The middle of its second third is well after `WARM_UP`."""

PROMOTIONS = (0.15, 0.4)
"""The times of the failovers, as fractions of the run.

A failover queues requests and resets the statistics of autovacuum, which can raise the memory and
the size on disk once. Both precede the middle of the run, so that is not taken for a leak.
"""

_UNFINISHED_RUNS = """
SELECT type, encode(key, 'escape'), state FROM _mesh_store_runs
WHERE state NOT IN ('completed', 'cancelled')"""

# A part of a node's warning about a lost worker.
_INTERRUPTED_STEP = "It was running render"


def _workers_of(nodes: list[int]) -> list[int]:
    """Return the pids of the Python workers, which are the children of the nodes' fork servers."""
    parents = {pid: status_fields(pid)[1:2] for pid in descendants(*nodes)}
    return [pid for pid, parent in parents.items() if parent and int(parent[0]) not in nodes]


def _is_computing(pid: int) -> bool:
    """Return whether a thread of an OS process is runnable. A blocking call has its own thread."""
    with suppress(OSError):
        return any(status_fields(int(id))[:1] == ["R"] for id in os.listdir(f"/proc/{pid}/task"))
    return False


def _say(line: str) -> None:
    # stdout is redirected while the nodes run.
    print(line, file=sys.__stdout__, flush=True)


class Soak:
    """A run on an empty database, with the old and the new build under `folder`."""

    def __init__(
        self, folder: Path, database: Database, provider: Provider, payment_url: str, seed: int
    ) -> None:
        self.folder, self.database, self.seed = folder, database, seed
        self.provider, self.payment_url = provider, payment_url
        for build in ("old", "new"):
            shutil.copytree(SAMPLE, folder / build, ignore=shutil.ignore_patterns(".mesh"))
        sales = folder / "new" / "sales.mpl"
        for field in ("  sold :: Int = 0\n", "  status :: Status = Open\n"):
            assert field in sales.read_text(), f"sales.mpl no longer has {field}"
            sales.write_text(sales.read_text().replace(field, f'{field}  note :: String = "new"\n'))
        self.cluster_port, *self.ports = free_ports(4)
        self.nodes: dict[int, Program] = {}
        self.logs: list[tuple[str, list[str]]] = []
        self.build = "old"
        self.ledger, self.lock = Ledger(), threading.Lock()
        self.stopping, self.aborted = threading.Event(), threading.Event()
        self.faults: Counter[str] = Counter()
        self.memory: list[int] = []
        self.sizes: dict[str, list[int]] = defaultdict(list)
        self.carts: list[float] = []
        # The number of carts within each of these periods before each measurement.
        self.loads: dict[int, list[int]] = {RETENTION: [], WARM_UP: []}
        self.began = time.monotonic()

    def log(self, text: str) -> None:
        minutes, seconds = divmod(int(time.monotonic() - self.began), 60)
        _say(f"{minutes:3}:{seconds:02} {text}")

    def wait_until(self, find_problem: Callable[[], object]) -> None:
        """Wait until `find_problem` returns a false value. Fail with its result after `TIMEOUT`."""
        deadline = time.monotonic() + TIMEOUT
        while problem := find_problem():
            if time.monotonic() > deadline or self.aborted.wait(0.5):
                raise Failed(f"after {TIMEOUT} s: {problem}")

    def start(self, index: int) -> None:
        """Start a node, and wait until it serves. Discovery needs the same port on all nodes."""
        self.nodes[index] = node = Program(
            self.folder / self.build,
            constants=_CONSTANTS,
            PORT=str(self.ports[index]),
            MESH_NODE_NAME=f"node{index + 1}@127.0.0.{index + 1}:{self.cluster_port}",
            MESH_CLUSTER_PORT=str(self.cluster_port),
            MESH_CLUSTER_COOKIE=COOKIE,
            MESH_DISCOVERY_SEED="127.0.0.1",
            MESH_STORE=self.database.url,
            MESH_WORKFLOW_RETENTION_MS=str(RUN_RETENTION * 1000),
            MESH_LOG="info",
            MESH_ENTITIES_MAX="1000",  # The cache of entities must fill during the warm-up.
            PAYMENT_URL=self.payment_url,
            SHOP_STOCK="100",
            SHOP_RESERVATION_MS=str(RESERVATION * 1000),
            SHOP_RETENTION_MS=str(RETENTION * 1000),
        )
        self.logs.append((f"{len(self.logs):03}-node{index + 1}-{self.build}.log", node.errors))

        def find_problem() -> str:
            if node.process.poll() is not None:
                raise Failed(f"node{index + 1} exited at its start")
            is_serving = any("server listening" in line for line in node.errors)
            return "" if is_serving else f"node{index + 1} does not serve"

        self.wait_until(find_problem)

    def stop(self, index: int, how: signal.Signals) -> None:
        node = self.nodes[index]
        node.process.send_signal(how)
        self.wait_until(lambda: node.process.poll() is None and f"node{index + 1} does not exit")
        status, _, log = node.end()
        expected = -how if how == signal.SIGKILL else 128 + how
        if status != expected or "Traceback" in log or "internal error" in log:
            raise Failed(f"node{index + 1} crashed, or exited with {status}:\n{log[-4000:]}")

    def upgrade(self, indices: list[int], build: str) -> None:
        self.build = build
        for index in indices:
            self.stop(index, signal.SIGTERM)
            self.start(index)

    def request(self, method: str, path: str, patience: float = 5) -> Any:
        """Return the JSON of status 200 or 409. Retry on any node after `patience` seconds."""
        deadline, problem = time.monotonic() + TIMEOUT, "no attempt"
        while time.monotonic() < deadline and not self.aborted.is_set():
            connection = HTTPConnection("127.0.0.1", random.choice(self.ports), timeout=patience)
            try:
                with closing(connection):
                    connection.request(method, path)
                    response = connection.getresponse()
                    body = response.read()
                if response.status in (200, 409):
                    return json.loads(body)
                problem = f"status {response.status}: {body!r}"
                if response.status != 503:
                    break
            except (OSError, HTTPException) as error:
                problem = repr(error)
                if isinstance(error, TimeoutError):
                    patience = min(patience * 1.5, 30)
            if path.endswith("/checkout"):
                self.ledger.doubtful.add(path.split("/")[2])
            time.sleep(0.3)
        raise Failed(f"{method} {path} failed: {problem}")

    def customer(self, number: int) -> None:
        """Fill carts. Abandon some of them at once, and some after a declined payment."""
        rng = random.Random(f"{self.seed} {number}")
        due = time.monotonic() + number / CARTS_PER_SECOND
        for serial in count():
            if self.stopping.wait(max(0, due - time.monotonic())):
                return
            self.carts.append(time.monotonic())
            due = time.monotonic() + rng.uniform(0.8, 1.2) * CUSTOMERS / CARTS_PER_SECOND
            order = f"c{number}-{serial}"
            *products, extra = rng.sample(list(PRICES), rng.randint(2, 3))
            for product in products:
                self.request("PUT", f"/carts/{order}/items/{product}")
            kind = rng.choice(("abandon", "once", "once", "repeat", "add", "late"))
            if kind == "late" and rng.random() < 0.25:
                # This checkout races with the expiry.
                self.stopping.wait(RESERVATION + rng.uniform(-0.2, 0.2))
            began = time.monotonic()
            while kind != "abandon":
                cart = self.check_out(order, extra if kind == "add" else None, kind == "repeat")
                if cart["status"]["tag"] == "Ordered":
                    with self.lock:
                        self.ledger.acknowledge(order, cart["items"], began + RETENTION)
                    again = self.request("POST", f"/carts/{order}/checkout")
                    # Only the new build has the field `note`.
                    is_same = again | {"note": ""} == cart | {"note": ""}
                    if not is_same and time.monotonic() < began + RETENTION:
                        raise Failed(f"a repeated checkout changed {order} from {cart} to {again}")
                    self.fetch_invoice(order)
                    break
                if not cart["items"] or rng.random() < 0.3:
                    break

    def check_out(self, order: str, extra: str | None, repeats: bool) -> Any:
        """Check out, then try to add `extra`, and return the cart once it is no longer paying."""
        path = f"/carts/{order}"

        def find_pending_reservation() -> str:
            error = self.request("POST", f"{path}/checkout").get("error", "")
            return f"{order}: {error}" if "pending" in error else ""

        self.wait_until(find_pending_reservation)
        if extra:
            self.request("PUT", f"{path}/items/{extra}")
        if repeats:
            self.request("POST", f"{path}/checkout")
        # `audit` reports a run that is blocked, and `run` one that never finishes.
        delay = 0.4
        while not self.aborted.wait(delay):
            cart = self.request("GET", path)
            if cart["status"]["tag"] != "Paying":
                return cart
            delay = min(delay * 1.5, 4)
        raise Failed(f"the payment of {order} did not finish")

    def fetch_invoice(self, order: str) -> None:
        """Wait for the invoice of an acknowledged order, and check it."""

        def find_missing_invoice() -> str:
            if page := self.request("GET", f"/orders/{order}/invoice")["html"]:
                self.ledger.check_invoice(order, page)
            return "" if page else f"order {order} has no invoice"

        self.wait_until(find_missing_invoice)

    def kill_workers(self) -> None:
        """Kill a Python worker of any node every few seconds while it is busy."""
        rng = random.Random(f"{self.seed} workers")
        while not self.stopping.wait(rng.uniform(2, 10)):
            workers = _workers_of([node.process.pid for node in self.nodes.values()])
            deadline = time.monotonic() + 5
            while time.monotonic() < deadline and not self.stopping.wait(0.01):
                if busy := [*filter(_is_computing, workers)]:
                    with suppress(ProcessLookupError):
                        os.kill(busy[0], signal.SIGKILL)
                        self.faults["worker kill"] += 1
                    break

    def disturb(self, seconds_of_load: float) -> None:
        """Inject one fault at a time. Each round has all kinds for the second and third node."""
        rng = random.Random(self.seed)
        promotions = [time.monotonic() + part * seconds_of_load for part in PROMOTIONS]
        while True:
            for kind in rng.sample(("kill", "pause", "upgrade"), 3):
                if self.stopping.wait(rng.uniform(5, 25)):
                    return
                if promotions and promotions[0] < time.monotonic():
                    del promotions[0]
                    self.log("crash the primary database, and promote its replica")
                    self.database.fail_over()
                    self.log("a new replica is synchronous")
                    self.faults["promotion"] += 1
                # About half of the faults outlast the lease of 5 seconds.
                index, seconds = rng.choice((1, 2)), rng.uniform(1, 9)
                if kind == "upgrade":
                    build = "new" if self.build == "old" else "old"
                    self.log(f"roll node2 and node3 to the {build} build")
                    self.upgrade([1, 2], build)
                else:
                    self.log(f"{kind} node{index + 1} for {seconds:.1f} s")
                if kind == "kill":
                    self.stop(index, signal.SIGKILL)
                    self.stopping.wait(seconds)
                    self.start(index)
                elif kind == "pause":
                    self.nodes[index].process.send_signal(signal.SIGSTOP)
                    self.stopping.wait(seconds)
                    self.nodes[index].process.send_signal(signal.SIGCONT)
                self.faults[kind] += 1

    def audit(self) -> int:
        """Check the orders, the reports and the runs. Return the number of listed orders."""
        with self.lock:
            known = list(self.ledger.orders)
        listed: dict[str, Items] = {}
        path = "/orders"
        while path:
            page = self.request("GET", path, patience=15)
            listed |= {order["id"]: order["items"] for order in page["orders"]}
            if wrong := [each for each in page["orders"] if each["cents"] != total(each["items"])]:
                raise Failed(f"orders have the wrong amount: {wrong}")
            path = f"/orders?after={page['next']}" if page["next"] else ""
        with self.lock:
            self.ledger.audit(known, listed, time.monotonic())
        self.ledger.record_reports(self.request("GET", "/reports"))
        if blocked := [run for run in self.database.rows(_UNFINISHED_RUNS) if run[2] == "blocked"]:
            raise Failed(f"runs are blocked: {blocked}")
        return len(listed)

    def measure(self, listed: int) -> None:
        pages = Path(f"/proc/{self.nodes[0].process.pid}/statm").read_text().split()[1]
        self.memory.append(int(pages) * resource.getpagesize())
        sizes = self.database.sizes() | {"rows of the view": listed}
        for name, size in sizes.items():
            self.sizes[name].append(size)
        now = time.monotonic()
        for period, loads in self.loads.items():
            loads.append(sum(began > now - period for began in self.carts))
        shown = ("states", "tombstones", "runs", "journal", "requests", "messages", "kB")
        store = ", ".join(f"{sizes[name]:,} {name}" for name in shown)
        self.log(
            f"{len(self.ledger.orders):,} orders; node1 {self.memory[-1] / 1e6:.1f} MB; {store}"
        )

    def run(self, minutes: float) -> None:
        """Run the load and the faults, upgrade all nodes, and check the outcome."""
        for index in range(3):
            self.start(index)
        end = time.monotonic() + 60 * minutes
        with ThreadPoolExecutor(CUSTOMERS + 2) as pool:
            try:
                tasks = [pool.submit(self.customer, number) for number in range(CUSTOMERS)]
                tasks.append(pool.submit(self.disturb, 60 * minutes))
                tasks.append(pool.submit(self.kill_workers))
                while (left := end - time.monotonic()) > 0:
                    time.sleep(min(left, AUDIT_INTERVAL))
                    for task in tasks:
                        if task.done():
                            task.result()
                    for product in PRICES:
                        self.request("POST", f"/stock/{product}/restock")
                    listed = self.audit()
                    if self.nodes[0].process.poll() is not None:
                        self.stop(0, signal.SIGKILL)
                    self.measure(listed)
                self.stopping.set()
                self.wait_until(lambda: self.find_busy_customers(tasks))
            except BaseException:
                self.aborted.set()
                raise
            finally:
                self.stopping.set()
        for task in tasks:
            task.result()
        self.log("roll all nodes to the new build")
        self.upgrade([0, 1, 2], "new")
        self.finish(60 * minutes)

    def find_busy_customers(self, tasks: list[Future[None]]) -> str:
        """Audit until the customers have left, so that no order expires unseen."""
        if not wait(tasks, AUDIT_INTERVAL).not_done:
            return ""
        self.audit()
        return f"the load has not stopped. Runs: {self.database.rows(_UNFINISHED_RUNS)}"

    def finish(self, seconds_of_load: float) -> None:
        """Wait until the shop is idle, check all records, and stop the nodes."""
        self.audit()

        def find_reservations() -> list[Any]:
            # Abandoned carts return their items when they expire.
            stock = self.request("GET", "/stock")["stock"]
            return [row for row in stock if row["shelf"]["reserved"]]

        self.wait_until(find_reservations)
        idle_ms = time.time() * 1000

        def find_missing_report() -> str:
            latest = self.request("GET", "/reports")
            return "" if latest and latest[0]["due_ms"] > idle_ms else "the report no longer runs"

        self.wait_until(find_missing_report)
        self.wait_until(lambda: self.database.rows(_UNFINISHED_RUNS))
        self.audit()
        ledger, provider = self.ledger, self.provider
        stock = self.request("GET", "/stock")["stock"]
        ledger.balance(stock)
        ledger.reconcile(provider.charges, provider.refunded)
        ledger.check_reports(seconds_of_load)
        if not ledger.orders or any(row["shelf"].get("note") != "new" for row in stock):
            raise Failed(f"the run placed no order, or the new field has no default: {stock}")
        for index in range(3):
            self.stop(index, signal.SIGTERM)
        lost = sum(_INTERRUPTED_STEP in line for _, lines in self.logs for line in lines)
        if not lost and seconds_of_load >= 60:
            raise Failed("no Python worker was killed during a step")
        orders, charges = len(ledger.all_orders), len(provider.charges)
        _say(f"{orders:,} orders from {len(self.carts):,} carts, none lost or doubled")
        _say(f"{charges:,} charges: one for each order, and {charges - orders:,} refunded")
        _say(f"{len(ledger.invoiced):,} correct invoices, and {lost:,} workers lost during a step")
        _say(f"{len(ledger.reports):,} scheduled reports, none doubled")
        _say("the stock adds up, and no run is blocked or unfinished")
        for title, counts in (("provider", provider.counts), ("faults", self.faults)):
            _say(f"{title}: {', '.join(f'{n:,} × {kind}' for kind, n in counts.items()) or 'none'}")

    def judge_growth(self) -> None:
        """Print a verdict for each measurement, and fail if any of them grows."""
        factor = 1.0
        for period, loads in self.loads.items():
            early, late = last_thirds(loads)
            _say(f"load: from {early:,.0f} to {late:,.0f} carts in {period // 60} minutes")
            factor = max(factor, late / early)
        checks = [partial(judge, {"memory of node1": self.memory})]
        checks += [partial(store_levels_off, *each, factor) for each in self.sizes.items()]
        failures = []
        for check in checks:
            try:
                _say(f"level: {check()}")
            except Failed as failure:
                failures.append(str(failure))
        if failures:
            raise Failed("\n".join(failures))

    def keep_logs(self) -> Path:
        """Write the logs of all nodes and the provider's record to a new folder, and return it."""
        folder = Path(tempfile.mkdtemp(prefix="mesh-soak-"))
        charges = [str(charge) for charge in self.provider.charges]
        refunds = sorted(self.provider.refunded)
        for name, lines in (*self.logs, ("charges.log", charges), ("refunds.log", refunds)):
            (folder / name).write_text("".join(f"{line}\n" for line in lines))
        return folder


def main(arguments: list[str]) -> int:
    """Run the soak test. Return the exit status: 0 if no invariant was violated."""
    parser = argparse.ArgumentParser(
        prog="./scripts/check soak shop", description=__doc__.partition("\n")[0]
    )
    parser.add_argument(
        "--minutes", type=float, default=60, metavar="N", help="duration of the load (default: 60)"
    )
    parser.add_argument(
        "--seed", type=int, metavar="S", help="seed for carts and faults (default: random)"
    )
    options = parser.parse_args(arguments)
    if not 0 < options.minutes < float("inf"):
        parser.error("--minutes must be a positive number")
    if sys.platform != "linux":
        parser.error("this test needs Linux, for /proc and the addresses 127.0.0.2 and 127.0.0.3")
    seed = random.randrange(1, 10**6) if options.seed is None else options.seed
    _say(f"3 nodes on replicated PostgreSQL for {options.minutes:g} minutes, seed {seed}")
    try:
        with ExitStack() as resources:
            folder = Path(resources.enter_context(tempfile.TemporaryDirectory()))
            database = resources.enter_context(Database())
            database.start()
            provider = Provider(seed)
            payment_url = resources.enter_context(serving(provider))
            # The harness prints the output of all nodes when it kills them.
            resources.enter_context(redirect_stdout(io.StringIO()))
            resources.enter_context(killing_programs())
            soak = Soak(folder, database, provider, payment_url, seed)
            try:
                soak.run(options.minutes)
                if options.minutes >= MIN_MINUTES:
                    soak.judge_growth()
                else:
                    _say(f"growth is not judged in a run of less than {MIN_MINUTES} minutes")
            except (Failed, AssertionError, Unavailable, Missing) as failure:
                _say(f"FAILED {failure}\nThe logs are in {soak.keep_logs()}")
                return 1
    except Missing as missing:
        print(f"soak: no PostgreSQL: {missing}", file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        return 130
    return 0
