"""Soak test of `samples/shop`: three nodes on PostgreSQL, with kills, pauses and upgrades.

Usage: ./scripts/soak shop [--minutes N] [--seed S]

A restart resets a node's memory, so the first node is spared until the final rolling upgrade.
"""

from __future__ import annotations

import argparse
import io
import json
import random
import resource
import shutil
import signal
import sys
import tempfile
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, redirect_stdout
from http.client import HTTPConnection, HTTPException
from itertools import count
from pathlib import Path
from typing import Any

from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program, killing_programs
from tests.soak.growth import judge
from tests.soak.ledger import Items, Ledger, store_levels_off
from tests.soak.members import Failed
from tests.support.conda_forge import Missing
from tests.support.free_ports import free_ports
from tests.support.postgres import databases
from tests.support.postgres.server import temporary_server
from tests.web.http_client import port_of

SAMPLE = Path(__file__).parents[2] / "samples" / "shop"
PRODUCTS = ("sencha", "assam", "rooibos")
CUSTOMERS = 12

# In seconds. The retention exceeds `TIMEOUT`, so a repeated checkout still finds its order.
RESERVATION, RETENTION, AUDIT_INTERVAL = 15, 90, 10

MIN_MINUTES = 40
"""The shortest run that judges growth. Tombstones fill the store for the first 12 minutes."""

SIZES = ("rows", "tombstones", "kB on disk")
_SIZES_QUERY = b"""
SELECT count(state) + (SELECT count(*) FROM _mesh_store_messages)
    + (SELECT count(*) FROM _mesh_store_requests), count(*) - count(state),
    (SELECT sum(pg_total_relation_size(relid))::bigint / 1000 FROM pg_stat_user_tables)
FROM _mesh_store_states"""


def _say(line: str) -> None:
    # stdout is redirected while the nodes run.
    print(line, file=sys.__stdout__, flush=True)


class Soak:
    """A run on the empty database `url`, with the old and the new build under `folder`."""

    def __init__(self, folder: Path, url: str, seed: int) -> None:
        self.folder, self.url, self.seed = folder, url, seed
        for build in ("old", "new"):
            shutil.copytree(SAMPLE, folder / build, ignore=shutil.ignore_patterns(".mesh"))
        sales = folder / "new" / "sales.mpl"
        for field in ("  sold :: Int = 0\n", "  ordered :: Bool = false\n"):
            assert field in sales.read_text(), f"sales.mpl no longer has {field}"
            sales.write_text(sales.read_text().replace(field, f'{field}  note :: String = "new"\n'))
        self.cluster_port, *self.ports = free_ports(4)
        self.nodes: dict[int, Program] = {}
        self.build = "old"
        self.ledger, self.lock = Ledger(), threading.Lock()
        self.stopping, self.aborted = threading.Event(), threading.Event()
        self.faults: Counter[str] = Counter()
        self.memory: list[int] = []
        self.sizes: dict[str, list[int]] = {name: [] for name in SIZES}
        self.began = time.monotonic()

    def log(self, text: str) -> None:
        minutes, seconds = divmod(int(time.monotonic() - self.began), 60)
        _say(f"{minutes:3}:{seconds:02} {text}")

    def start(self, index: int) -> None:
        """Start a node, and wait until it serves. Discovery needs the same port on all nodes."""
        self.nodes[index] = Program(
            self.folder / self.build,
            PORT=str(self.ports[index]),
            MESH_NODE_NAME=f"node{index + 1}@127.0.0.{index + 1}:{self.cluster_port}",
            MESH_CLUSTER_PORT=str(self.cluster_port),
            MESH_CLUSTER_COOKIE=COOKIE,
            MESH_DISCOVERY_SEED="127.0.0.1",
            MESH_STORE=self.url,
            MESH_LOG="info",
            MESH_ENTITIES_MAX="1000",  # The cache of entities must fill during the warm-up.
            SHOP_STOCK="100",
            SHOP_RESERVATION_MS=str(RESERVATION * 1000),
            SHOP_RETENTION_MS=str(RETENTION * 1000),
        )
        port_of(self.nodes[index])

    def stop(self, index: int, how: signal.Signals) -> None:
        status, _, log = self.nodes[index].end(how)
        expected = -how if how == signal.SIGKILL else 128 + how
        if status != expected or "Traceback" in log or "internal error" in log:
            raise Failed(f"node{index + 1} crashed, or exited with {status}:\n{log[-4000:]}")

    def upgrade(self, indices: list[int], build: str) -> None:
        self.build = build
        for index in indices:
            self.stop(index, signal.SIGTERM)
            self.start(index)

    def request(self, method: str, path: str, patience: float = 3) -> Any:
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
            time.sleep(0.1)
        raise Failed(f"{method} {path} failed: {problem}")

    def customer(self, number: int) -> None:
        """Fill about one cart per second. Abandon some carts, and repeat some checkouts."""
        rng = random.Random(f"{self.seed} {number}")
        for serial in count():
            if self.stopping.wait(rng.uniform(0.5, 1.5)):
                return
            order = f"c{number}-{serial}"
            products, checkouts = rng.sample(PRODUCTS, rng.randint(1, 2)), rng.choice((0, 1, 1, 2))
            for product in products:
                self.request("PUT", f"/carts/{order}/items/{product}")
            began = time.monotonic()
            while checkouts:
                cart = self.request("POST", f"/carts/{order}/checkout")
                if "items" in cart:
                    checkouts -= 1
                    with self.lock:
                        self.ledger.acknowledge(order, cart["items"], began + RETENTION)
                elif order in self.ledger.orders or time.monotonic() > began + TIMEOUT:
                    raise Failed(f"the checkout of {order} failed: {cart}")
                elif "pending" in cart["error"]:
                    time.sleep(0.1)
                else:
                    break

    def disturb(self) -> None:
        """Inject one fault at a time into the second or third node. Each round has all kinds."""
        rng = random.Random(self.seed)
        while True:
            for kind in rng.sample(("kill", "pause", "upgrade"), 3):
                if self.stopping.wait(rng.uniform(5, 25)):
                    return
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

    def audit(self) -> None:
        """Check all orders that the shop must still have."""
        with self.lock:
            known = list(self.ledger.orders)
        listed: dict[str, Items] = {}
        path = "/orders"
        while path:
            page = self.request("GET", path, patience=15)
            listed |= {order["id"]: order["items"] for order in page["orders"]}
            path = f"/orders?after={page['next']}" if page["next"] else ""
        with self.lock:
            self.ledger.audit(known, listed, time.monotonic())

    def measure(self) -> None:
        pages = Path(f"/proc/{self.nodes[0].process.pid}/statm").read_text().split()[1]
        self.memory.append(int(pages) * resource.getpagesize())
        connection = databases.connect(self.url)
        result = connection.exec_(_SIZES_QUERY)
        connection.finish()
        assert not result.error_message, result.error_message.decode()
        for column, name in enumerate(SIZES):
            self.sizes[name].append(int(result.get_value(0, column)))
        store = ", ".join(f"{sizes[-1]:,} {name}" for name, sizes in self.sizes.items())
        self.log(
            f"{len(self.ledger.orders):,} orders; node1 {self.memory[-1] / 1e6:.1f} MB; {store}"
        )

    def run(self, minutes: float) -> None:
        """Run the load and the faults, upgrade all nodes, and check the orders and the stock."""
        for index in range(3):
            self.start(index)
        end = time.monotonic() + 60 * minutes
        with ThreadPoolExecutor(CUSTOMERS + 1) as pool:
            try:
                tasks = [pool.submit(self.customer, number) for number in range(CUSTOMERS)]
                tasks.append(pool.submit(self.disturb))
                while (left := end - time.monotonic()) > 0:
                    time.sleep(min(left, AUDIT_INTERVAL))
                    for task in tasks:
                        if task.done():
                            task.result()
                    for product in PRODUCTS:
                        self.request("POST", f"/stock/{product}/restock")
                    self.audit()
                    if self.nodes[0].process.poll() is not None:
                        self.stop(0, signal.SIGKILL)
                    self.measure()
            except BaseException:
                self.aborted.set()
                raise
            finally:
                self.stopping.set()
        for task in tasks:
            task.result()
        self.log("roll all nodes to the new build")
        self.upgrade([0, 1, 2], "new")
        self.audit()
        # Abandoned carts return their items when they expire.
        deadline = time.monotonic() + RESERVATION + TIMEOUT
        while True:
            stock = self.request("GET", "/stock")["stock"]
            if not any(row["shelf"]["reserved"] for row in stock) or time.monotonic() > deadline:
                break
            time.sleep(1)
        self.ledger.balance(stock)
        if not self.ledger.orders or any(row["shelf"].get("note") != "new" for row in stock):
            raise Failed(f"the run placed no order, or the new field has no default: {stock}")
        for index in range(3):
            self.stop(index, signal.SIGTERM)
        faults = ", ".join(f"{number} × {kind}" for kind, number in self.faults.items())
        _say(f"{len(self.ledger.orders):,} orders, none lost or doubled, and the stock adds up")
        _say(f"faults: {faults or 'none'}")

    def judge_growth(self) -> int:
        """Print a verdict for each measurement. Return 1 if any of them grows, and otherwise 0."""
        status = 0
        for name in ("memory", *SIZES):
            try:
                if name == "memory":
                    judge({"node1": self.memory})
                else:
                    store_levels_off(name, self.sizes[name])
                _say(f"{name}: level")
            except Failed as failure:
                _say(f"FAILED {failure}")
                status = 1
        return status


def main(arguments: list[str]) -> int:
    """Run the soak test. Return the exit status: 0 if no invariant was violated."""
    parser = argparse.ArgumentParser(prog="soak shop", description=__doc__.partition("\n")[0])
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
    _say(f"3 nodes on PostgreSQL for {options.minutes:g} minutes, seed {seed}")
    try:
        with ExitStack() as resources:
            folder = Path(resources.enter_context(tempfile.TemporaryDirectory()))
            url = resources.enter_context(temporary_server()).url
            databases.connect(url).finish()
            # The harness prints the output of all nodes when it kills them.
            resources.enter_context(redirect_stdout(io.StringIO()))
            resources.enter_context(killing_programs())
            soak = Soak(folder, url, seed)
            try:
                soak.run(options.minutes)
            except (Failed, AssertionError) as failure:
                for index, node in soak.nodes.items():
                    _say("\n".join([f"--- node{index + 1}", *node.errors[-20:]]))
                _say(f"FAILED {failure}")
                return 1
    except Missing as missing:
        print(f"soak: no PostgreSQL: {missing}", file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        return 130
    if options.minutes >= MIN_MINUTES:
        return soak.judge_growth()
    _say(f"growth is not judged in a run of less than {MIN_MINUTES} minutes")
    return 0
