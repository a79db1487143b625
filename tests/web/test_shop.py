"""Tests for the `shop` sample: its own tests, PostgreSQL, and the walkthrough in its README."""

import json
import os
import re
import shutil
import signal
import time
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener

import pytest

from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program, killing_programs
from tests.support import forking
from tests.support.free_ports import consecutive_ports, free_ports
from tests.web.browser import running_browser
from tests.web.dashboard import running_dashboard
from tests.web.http_client import port_of

SAMPLE = Path(__file__).parents[2] / "samples" / "shop"


def settings() -> dict[str, str]:
    """Return a free port, and a reservation that outlasts a test on any machine."""
    return {"PORT": str(free_ports(1)[0]), "SHOP_RESERVATION_MS": "3600000"}


@pytest.fixture
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a copy of the sample, so that its store and traces stay out of the repository."""
    monkeypatch.chdir(tmp_path)
    return Path(shutil.copytree(SAMPLE, tmp_path / "shop", ignore=shutil.ignore_patterns(".mesh")))


def test_shop_has_fewer_than_550_lines_without_its_tests() -> None:
    sources = [path for path in SAMPLE.glob("*.mpl") if not path.name.endswith(".test.mpl")]
    assert 0 < sum(len(path.read_text().splitlines()) for path in sources) < 550


@pytest.mark.slow
def test_unit_tests_and_simulation_pass(shop: Path) -> None:
    done = forking.meshc(["test", "--sim-seeds", "1", "--sim-limit", "60"], shop, os.environ)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "✓ repeated requests reserve and sell one item" in done.stdout
    assert "✓ no item is sold twice" in done.stdout


def request(port: int, method: str, path: str) -> Any:
    """Send a request, and repeat it after a 503, which a stalled node can cause."""
    message = Request(f"http://127.0.0.1:{port}{path}", method=method)
    for _ in range(5):
        try:
            with build_opener(ProxyHandler({})).open(message, timeout=TIMEOUT) as response:
                return json.load(response)
        except HTTPError as error:
            with error:
                assert error.code == 503, error.read()
    pytest.fail(f"{method} {path} keeps failing with status 503")


def order_a_tin(port: int) -> Any:
    """Reserve the first tin of Assam for the cart `ann`, pay, and return the order."""
    for _ in range(2000):
        if request(port, "PUT", "/carts/ann/items/assam")["items"]:
            break
    order = request(port, "POST", "/carts/ann/checkout")
    deadline = time.monotonic() + TIMEOUT
    while order["status"]["tag"] == "Paying" and time.monotonic() < deadline:
        time.sleep(0.05)
        order = request(port, "GET", "/carts/ann")
    assert order["status"]["tag"] == "Ordered"
    assert order["items"] == [{"product": "assam", "serial": 1}]
    return order


def listed(order: Any) -> Any:
    """Return the entry in the list of orders for a result of `order_a_tin`."""
    return {"id": "ann", "placed_ms": order["placed_ms"], "cents": 950, "items": order["items"]}


@pytest.mark.slow
def test_checkout_on_three_nodes_creates_one_order(shop: Path) -> None:
    cluster = {"MESH_NODES": "3", "MESH_CLUSTER_PORT": str(consecutive_ports(3)[0])}
    with killing_programs():
        # A Compose file passes an unset variable as an empty one.
        launcher = Program(
            shop, MESH_CLUSTER_COOKIE=COOKIE, PAYMENT_URL="", **cluster, **settings()
        )
        (port,) = {port_of(launcher) for _ in range(3)}
        order = order_a_tin(port)
        # Each request opens a connection, which any of the nodes may accept.
        for _ in range(10):
            assert request(port, "POST", "/carts/ann/checkout") == order
        assert request(port, "GET", "/orders")["orders"] == [listed(order)]
        deadline = time.monotonic() + TIMEOUT
        while not (invoice := request(port, "GET", "/orders/ann/invoice")["html"]):
            assert time.monotonic() < deadline, "the order has no invoice"
            time.sleep(0.05)
        assert "<li>assam no. 1</li></ul><p>Paid: $9.50" in invoice
        assert launcher.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM


@pytest.mark.external
def test_order_in_postgresql_survives_a_crash(shop: Path, postgres: str) -> None:
    with killing_programs():
        first = Program(shop, MESH_STORE=postgres, **settings())
        order = order_a_tin(port_of(first))
        first.kill()

        port = port_of(Program(shop, MESH_STORE=postgres, **settings()))
        orders = request(port, "GET", "/orders")
        assert orders == {"orders": [listed(order)], "next": None}
        assert request(port, "POST", "/carts/ann/checkout") == order


def shows(selector: str, text: str) -> str:
    """Return a JavaScript condition that is true if the element contains `text`."""
    return f"document.querySelector({selector!r})?.textContent.includes({text!r})"


def clicks(selector: str) -> str:
    """Return a JavaScript condition that clicks the button as soon as it is enabled."""
    return f"[...document.querySelectorAll('{selector}:enabled')].some(b => (b.click(), true))"


@pytest.mark.external
def test_cart_and_report_survive_the_loss_of_a_node(shop: Path) -> None:
    ports = consecutive_ports(3)
    with killing_programs(), running_browser() as browser:
        cluster = {"MESH_CLUSTER_PORT": str(ports[0]), "MESH_CLUSTER_COOKIE": COOKIE}
        cluster["MESH_LOG"] = "mesh.launcher=debug"
        launcher = Program(shop, MESH_NODES="3", **settings() | cluster)
        port = port_of(launcher)
        ann, bob = (browser.open(f"http://127.0.0.1:{port}/") for _ in range(2))
        ann.wait(clicks("#assam .add"))
        ann.wait(shows("#items", "assam no. 1"))
        bob.wait(shows("#assam", "19 left, 1 reserved, 0 sold"))

        with running_dashboard(f"node1@127.0.0.1:{ports[0]}") as (_, url):
            dashboard = browser.open(url)
            dashboard.wait(shows(".tiles", "3 of 3"))
            ann.wait(shows("#node", "@"))
            victim = ann.value("node.textContent")
            started = rf"started {re.escape(victim)} \(OS process (\d+)\)"
            pid = int(re.findall(started, "\n".join(launcher.errors))[-1])

            # The launcher would replace a killed node before the dashboard notices the loss.
            os.kill(pid, signal.SIGSTOP)
            try:
                dashboard.wait(shows(".node.down title", victim))
            finally:
                os.kill(pid, signal.SIGKILL)
            dashboard.wait(shows(".tiles", "3 of 3"))

        ann.wait(clicks("#checkout"))
        ann.wait(shows("#heading", "Thank you"))
        assert ann.value("items.textContent") == "assam no. 1"
        bob.wait(shows("#assam", "19 left, 0 reserved, 1 sold"))
        bob.wait(shows("#orders", "$9.50 for assam no. 1"))
        bob.value("minimum.value = 10, minimum.dispatchEvent(new Event('input'))")
        bob.wait("orders.childElementCount === 0")
        bob.wait(shows("#report", "Revenue: $9.50"))

        # The built-in provider declines the first charge above $20.
        bob.wait(clicks("#sencha .add"))
        bob.wait(clicks("#rooibos .add"))
        for tin in ("sencha no. 1", "rooibos no. 1"):
            bob.wait(shows("#items", tin))
        bob.wait(clicks("#checkout"))
        bob.wait(shows("#heading", "declined"))
        bob.wait(clicks("#checkout"))
        bob.wait(shows("#orders", "$21.00 for"))
