"""The template's shop in the cluster, with its database, its warehouse and its customers."""

import json
import secrets
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import count
from pathlib import Path
from typing import Any, NamedTuple

from meshrt.cluster.wire import tokens
from meshrt.durable.entities.definition import CALL_TIMEOUT
from tests.kubernetes import builds
from tests.kubernetes.cluster import FILES, HOST, POD_NETWORK, apply, get, kubectl, wait_until
from tests.support.postgres.server import Server

DATABASE_PORT = 5432

# In an outage, a request gets its 503 after one timeout of a call or of a query.
_REQUEST_TIMEOUT = CALL_TIMEOUT / 1000 + 10

# The seconds that each shipment takes, so that steps are running whenever a pod stops.
_SHIPPING_TIME = 2


class Response(NamedTuple):
    """The result of a request. The status is 0 if the connection has failed."""

    status: int
    body: str
    seconds: float


def request(address: str, method: str, path: str) -> Response:
    """Send one request over a new connection, and never repeat it."""
    started = time.monotonic()
    try:
        with closing(HTTPConnection(address, timeout=_REQUEST_TIMEOUT)) as connection:
            connection.request(method, path)
            response = connection.getresponse()
            status, body = response.status, response.read().decode()
    except (OSError, HTTPException) as error:
        status, body = 0, repr(error)
    return Response(status, body, time.monotonic() - started)


@contextmanager
def repeating(send: Callable[[], Response], threads: int = 2) -> Iterator[list[Response]]:
    """Call `send` up to four times a second in each thread, and collect the responses."""
    responses: list[Response] = []
    is_over = threading.Event()

    def repeat() -> None:
        while not is_over.wait(0.25):
            responses.append(send())

    with ThreadPoolExecutor(threads) as pool:
        loops = [pool.submit(repeat) for _ in range(threads)]
        try:
            yield responses
        finally:
            is_over.set()
        for loop in loops:
            loop.result()


class Shipment(NamedTuple):
    """A request of a step to the warehouse, from the pod with the address `sender`."""

    product: str
    order: str
    build: int
    key: str
    sender: str


class Warehouse(BaseHTTPRequestHandler):
    """The handler of the steps' requests. Its server has their list in `shipments`."""

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        key = self.headers["Idempotency-Key"]
        self.server.shipments.append(Shipment(**body, key=key, sender=self.client_address[0]))
        time.sleep(_SHIPPING_TIME)
        with suppress(OSError):
            self.send_response(204)
            self.end_headers()

    def log_message(self, *_arguments: object) -> None:
        pass


class Pod(NamedTuple):
    """The state of a pod. `container` is the id in containerd, or "" before the start."""

    name: str
    address: str
    image: str
    is_ready: bool
    restarts: int
    container: str


def pods(selector: str = "app=shop") -> list[Pod]:
    """Return the pods with a label by their names, including those that are stopping."""
    found = []
    for pod in get("pods", f"--selector={selector}")["items"]:
        (status,) = pod["status"].get("containerStatuses", [{}])
        found.append(
            Pod(
                name=pod["metadata"]["name"],
                address=pod["status"].get("podIP", ""),
                image=pod["spec"]["containers"][0]["image"],
                is_ready=status.get("ready", False) and "deletionTimestamp" not in pod["metadata"],
                restarts=status.get("restartCount", 0),
                container=status.get("containerID", "").removeprefix("containerd://"),
            )
        )
    return found


def wait_for_pods(number: int, build: str, selector: str = "app=shop") -> list[Pod]:
    """Wait until a label has exactly that many pods, all ready and of this build. Return them."""

    def is_settled() -> bool:
        return [(pod.image, pod.is_ready) for pod in pods(selector)] == [(build, True)] * number

    wait_until(is_settled, f"{selector} has {number} ready pods of {build}")
    return pods(selector)


def create_secret(name: str, **values: str) -> None:
    """Create a Secret with these keys."""
    literals = [f"--from-literal={key}={value}" for key, value in values.items()]
    kubectl("create", "secret", "generic", name, *literals)


def read_manifests(path: Path) -> str:
    """Return a file of the template's manifests, fitted to one small machine."""
    # The scheduler would otherwise place only two pods for each core.
    return path.read_text().replace("cpu: 500m", "cpu: 50m")


class Shop:
    """The deployed project. Creating it follows the template's README.

    Attributes:
        build: The image that was deployed last.
        orders: The product of each order that was sent, by id.
        unconfirmed: The orders whose requests have failed.
        shipments: All requests that the warehouse has received.
    """

    def __init__(self) -> None:
        self.project = builds.write_project(FILES, builds.FIRST)
        self.orders: dict[str, str] = {}
        self.unconfirmed: list[str] = []
        self.shipments: list[Shipment] = []
        self._numbers = count()
        (folder := FILES / "postgres").mkdir()
        self.database = Server(
            folder, port=str(DATABASE_PORT), listen_addresses=HOST, synchronous_commit="on"
        )
        (folder / "data/pg_hba.conf").write_text(f"host all all {POD_NETWORK} trust\n")
        self.database.start()
        warehouse: Any = ThreadingHTTPServer((HOST, 0), Warehouse)
        warehouse.shipments = self.shipments
        warehouse.socket.listen(1024)
        threading.Thread(target=warehouse.serve_forever, daemon=True).start()
        store = f"postgres://mesh@{HOST}:{DATABASE_PORT}/postgres"
        cookie = secrets.token_hex()
        create_secret("shop", cookie=cookie, store=store)
        claims = tokens.Claims("web", ("Stock.sell",), int(time.time()), int(time.time()) + 86_400)
        create_secret("shop-web", token=tokens.issue(cookie, claims))
        create_secret("shop-env", WAREHOUSE_URL=f"http://{HOST}:{warehouse.server_port}/")
        self.deploy(builds.FIRST)
        self.address = get("service/shop")["spec"]["clusterIP"]
        self.settle()

    def manifests(self, name: str) -> str:
        """Return a file of the template, for the current build."""
        return read_manifests(self.project / "deploy" / name).replace(builds.FIRST, self.build)

    def deploy(self, build: str) -> None:
        """Apply the manifests with this image, without waiting."""
        self.build = build
        apply(self.manifests("kubernetes.yml"))

    def other_build(self) -> str:
        """Return the valid build that is not deployed."""
        return builds.CHANGED if self.build == builds.FIRST else builds.FIRST

    def settle(self, replicas: int = 3) -> list[Pod]:
        """Wait until only the current build runs, and the Service answers. Return the pods."""
        found = wait_for_pods(replicas, self.build)
        wait_until(lambda: self.get("/stock/tea-0").status == 200, "the Service answers")
        return found

    def get(self, path: str) -> Response:
        """Send a GET request to the Service."""
        return request(self.address, "GET", path)

    def new_order(self) -> tuple[str, str]:
        """Record an order that must be sold, and return its product and its id."""
        number = next(self._numbers)
        order = f"order-{number}"
        self.orders[order] = builds.PRODUCTS[number % len(builds.PRODUCTS)]
        return self.orders[order], order

    def sell(self, order: str = "") -> Response:
        """Send an order to the Service, by default a new one."""
        order = order or self.new_order()[1]
        response = request(self.address, "PUT", f"/stock/{self.orders[order]}/orders/{order}")
        if response.status != 200:
            self.unconfirmed.append(order)
        return response

    def start(self, action: str, number: int) -> list[str]:
        """Start runs with the action `preorder` or `engrave`, and return their ids."""
        ids = [f"{action}-{next(self._numbers)}" for _ in range(number)]
        self.act(action, ids)
        return ids

    def act(self, action: str, ids: list[str]) -> None:
        """Call the function `act` of the builds for each run."""
        for id_ in ids:
            response = request(self.address, "PUT", f"/actions/{action}/{id_}")
            assert response.status == 200, f"{action} has failed: {response}"

    def shipped(self, product: str, ids: list[str]) -> list[Shipment]:
        """Wait until the warehouse has a request of each of these runs, and return the requests."""

        def found() -> list[Shipment]:
            return [s for s in self.shipments if s.product == product and s.order in ids]

        wait_until(lambda: {s.order for s in found()} == set(ids), f"each {product} is shipped")
        return found()

    def audit(self) -> int:
        """Repeat the failed orders, and check that each order was sold and shipped exactly once.

        Return the number of steps that were repeated, with the same key, since the start.
        """

        def is_confirmed() -> bool:
            while self.unconfirmed and self.sell(self.unconfirmed.pop()).status == 200:
                pass
            return not self.unconfirmed

        def has_no_runs() -> bool:
            command = "meshc", "workflows", "list", "--count", "--json"
            counts = json.loads(kubectl("exec", "deployment/shop", "--", *command))["counts"]
            return all(row["status"] == "completed" for row in counts)

        wait_until(is_confirmed, "the failed orders succeed")
        ordered = Counter(self.orders.values())
        for product in builds.PRODUCTS:
            response = self.get(f"/stock/{product}")
            assert response.status == 200, f"cannot read the stock: {response}"
            sold = builds.STOCK - json.loads(response.body)["available"]
            assert sold == ordered[product], f"{sold} of {ordered[product]} orders were sold"
        wait_until(
            lambda: self.orders.keys() <= {shipment.order for shipment in self.shipments},
            "each order is shipped",
        )
        wait_until(has_no_runs, "all runs have finished")
        keys = {(shipment.product, shipment.order, shipment.key) for shipment in self.shipments}
        assert len(keys) == len({key[:2] for key in keys}), "an order was shipped with two keys"
        return len(self.shipments) - len(keys)
