"""The scenarios. Each starts and finishes with three ready pods, and returns its observations."""

import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial

import yaml

from tests.kubernetes import autoscaling, builds, lobby
from tests.kubernetes.cluster import apply, get, kubectl, kubectl_command, run, wait_until
from tests.kubernetes.shop import (
    DATABASE_PORT,
    Pod,
    Response,
    Shop,
    pods,
    repeating,
    request,
    wait_for_pods,
)

_WORKERS = "worker=shop"

# The seconds of an outage. Three failed liveness probes would restart a container after 30.
_OUTAGE = 45


def _summary(responses: list[Response]) -> str:
    failed = sum(response.status != 200 for response in responses)
    slowest = max(response.seconds for response in responses)
    return f"{failed} of {len(responses):,} requests failed, slowest {slowest:.1f} s"


def _without_failure(responses: list[Response]) -> str:
    failed = [response for response in responses if response.status != 200]
    assert not failed, f"{_summary(responses)}: {failed[:3]}"
    return _summary(responses)


def _wait_for_more(responses: list[Response]) -> None:
    goal = len(responses) + 20
    wait_until(lambda: len(responses) >= goal, "20 further requests have a response")


@contextmanager
def _selling(shop: Shop) -> Iterator[list[Response]]:
    """Send orders from shortly before the block until shortly after it."""
    with repeating(shop.sell) as responses:
        _wait_for_more(responses)
        yield responses
        _wait_for_more(responses)


def _scale(deployment: str, replicas: int) -> None:
    kubectl("scale", f"deployment/{deployment}", f"--replicas={replicas}")


def _new_pod(old: list[Pod], condition: Callable[[Pod], object], event: str) -> Pod:
    names = {pod.name for pod in old}
    return wait_until(lambda: [p for p in pods() if p.name not in names and condition(p)], event)[0]


def _probe(pod: Pod, path: str) -> Response:
    return request(f"{pod.address}:9464", "GET", path)


def rolling_update(shop: Shop) -> str:
    """Replace the build while orders arrive, steps run and other runs wait."""
    repeated = shop.audit()
    waiting = shop.start("preorder", 20)
    before = {shipment.build for shipment in shop.shipped("deposit", waiting)}
    with _selling(shop) as responses:
        shop.deploy(shop.other_build())
        assert not any(pod.restarts for pod in shop.settle()), "a new pod has restarted"
    shop.act("arrive", waiting)
    after = {shipment.build for shipment in shop.shipped("delivery", waiting)}
    assert before.isdisjoint(after), "the old build has continued a run"
    assert shop.audit() == repeated, "a step was repeated"
    return f"{_without_failure(responses)}; 20 waiting runs finished; no step was repeated"


def refused_build(shop: Shop) -> str:
    """Deploy a build that cannot replay an unfinished run, and undo that."""
    old, build = pods(), shop.build
    waiting = shop.start("preorder", 1)
    shop.shipped("deposit", waiting)
    with _selling(shop) as responses:
        shop.deploy(builds.REFUSED)
        refused = _new_pod(old, lambda pod: pod.restarts >= 2, "the new pod has exited twice")
        wait_until(lambda: "cannot start" in kubectl("logs", refused.name), "its log has the cause")
        assert [pod for pod in pods() if pod.is_ready] == old, "the ready pods have changed"
        kubectl("rollout", "undo", "deployment/shop")
        shop.build = build
        assert shop.settle() == old, "an old pod was replaced"
    shop.act("arrive", waiting)
    return f"{_without_failure(responses)}; the old pods kept serving"


def killed_pod(shop: Shop) -> str:
    """Kill a container with SIGKILL. Its requests may fail, and are repeated in the audit."""
    victim = pods()[0]
    with _selling(shop) as responses:
        run("ctr", "--namespace=k8s.io", "tasks", "kill", "--signal=KILL", victim.container)
        wait_until(lambda: pods()[0].restarts > victim.restarts, "the container has restarted")
        shop.settle()
    _without_failure(responses[-10:])
    return _summary(responses)


def scaling(shop: Shop) -> str:
    """Scale to five pods and to two under load, and then to zero and back."""
    waiting = shop.start("preorder", 20)
    with _selling(shop) as responses:
        _scale("shop", 5)
        addresses = {pod.address for pod in shop.settle(5)}
        wait_until(lambda: addresses <= {s.sender for s in shop.shipments}, "each pod runs steps")
        _scale("shop", 2)
        shop.settle(2)
    _scale("shop", 0)
    wait_for_pods(0, shop.build)
    started = time.monotonic()
    _scale("shop", 3)
    shop.settle()
    seconds = time.monotonic() - started
    shop.act("arrive", waiting)
    shop.shipped("delivery", waiting)
    return f"{_without_failure(responses)}; back from zero in {seconds:.0f} s with 20 waiting runs"


@contextmanager
def _workers(shop: Shop) -> Iterator[Pod]:
    apply(shop.manifests("workers.yml"))
    yield wait_for_pods(1, shop.build, _WORKERS)[0]
    kubectl("delete", "deployment/shop-workers")
    wait_for_pods(0, shop.build, _WORKERS)


def workers(shop: Shop) -> str:
    """Queue steps for a role, and then start a pod that has it."""
    first = len(shop.shipments)
    queued = shop.start("engrave", 12)
    with _selling(shop) as responses, _workers(shop) as worker:
        shop.shipped("engraving", queued)
        for service, is_listed in ("shop", False), ("shop-mesh", False), ("shop-nodes", True):
            listing = get("endpointslices", f"--selector=kubernetes.io/service-name={service}")
            assert (worker.name in str(listing)) == is_listed, f"{service} has the wrong pods"
    for shipment in shop.shipments[first:]:
        assert (shipment.sender == worker.address) == (shipment.order in queued), shipment
    return f"{_without_failure(responses)}; the worker ran the 12 steps of its role, and no other"


def autoscale(shop: Shop) -> str:
    """Let the depth of a role's queue scale its workers up and down."""
    with _workers(shop), autoscaling.autoscaler() as maximum:
        queued = shop.start("engrave", 200)
        wait_for_pods(maximum, shop.build, _WORKERS)
        senders = {shipment.sender for shipment in shop.shipped("engraving", queued)}
        assert len(senders) > 1, "the new workers ran no step"
        wait_for_pods(1, shop.build, _WORKERS)
    return f"200 queued steps scaled 1 worker to {maximum} and back, and {len(senders)} ran them"


def python_client(shop: Shop) -> str:
    """Call an entity from Python in another pod, while all nodes are replaced."""
    spec = next(yaml.safe_load_all(shop.manifests("kubernetes.yml")))["spec"]["template"]["spec"]
    (server,) = spec["containers"]
    source = {"secretKeyRef": {"name": "shop-web", "key": "token"}}
    token = {"name": "MESH_TOKEN", "valueFrom": source}
    container = {key: server[key] for key in ("name", "image", "securityContext")}
    container["args"] = ["sleep", "infinity"]
    container["env"] = [token, {"name": "MESH_CONNECT", "value": "shop-mesh:4370"}]
    metadata = {"name": "client", "labels": {"app": "client"}}
    spec |= {"containers": [container]}
    apply({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})
    wait_for_pods(1, shop.build, "app=client")
    command = kubectl_command("exec", "-i", "client", "--", "timeout", "900", "python", "client.py")
    pipe = subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=pipe, text=True) as client:

        def sell() -> Response:
            started = time.monotonic()
            if client.poll() is None:
                print(*shop.new_order(), file=client.stdin, flush=True)
            if client.stdout.readline() == "True\n":
                return Response(200, "", time.monotonic() - started)
            return Response(0, client.stderr.read(), time.monotonic() - started)

        # The first call also waits for the start of Python.
        _without_failure([sell()])
        with repeating(sell, threads=1) as responses:
            shop.deploy(shop.other_build())
            shop.settle()
            _wait_for_more(responses)
    kubectl("delete", "pod/client")
    return f"{_without_failure(responses)} in a rolling update"


def database_outage(shop: Shop) -> str:
    """Crash the database, begin a rolling update, and start the database again."""
    old = pods()
    with repeating(partial(shop.get, "/health")) as responses, _selling(shop):
        shop.database.crash()
        until = time.monotonic() + _OUTAGE
        shop.deploy(shop.other_build())
        new = _new_pod(
            old,
            lambda pod: pod.address and "entity_store" in _probe(pod, "/readyz").body,
            "the new pod reports that it lacks the store",
        )
        for path in "/stock/tea-0", "/low-stock":
            assert (response := shop.get(path)).status == 503, f"{path}: {response}"

        def is_over() -> bool:
            assert [pod for pod in pods() if pod.is_ready] == old, "the ready pods have changed"
            return time.monotonic() > until

        wait_until(is_over, "the outage is over")
        shop.database.start()
        started = time.monotonic()
        wait_until(lambda: shop.sell().status == 200, "an order succeeds")
        seconds = time.monotonic() - started
        assert (new.name, 0) in [(pod.name, pod.restarts) for pod in shop.settle()]
    return (
        f"/health: {_without_failure(responses)}; orders resumed {seconds:.1f} s after the "
        "database; the update waited for it"
    )


def _cut_off(shop: Shop, victim: Pod, *ports: int) -> float:
    """Drop the pod's packets on these ports for a while. Return the seconds until it is unready."""
    tasks = run("ctr", "--namespace=k8s.io", "tasks", "list").splitlines()
    (pid,) = (line.split()[1] for line in tasks if line.startswith(victim.container))
    iptables = "nsenter", f"--target={pid}", "--net", "iptables"
    others = [pod for pod in pods() if pod != victim]
    for port in ports:
        for side in "--sport", "--dport":
            run(*iptables, "--append", "OUTPUT", "-p", "tcp", side, str(port), "--jump", "DROP")
    started = time.monotonic()
    wait_until(lambda: [p for p in pods() if p.is_ready] == others, "only that pod is unready")
    seconds = time.monotonic() - started
    wait_until(lambda: victim.address + ":8080" not in run("iptables-save"), "it has no route")
    with _selling(shop) as responses:
        pass
    _without_failure(responses)
    run(*iptables, "--flush", "OUTPUT")
    assert victim in shop.settle(), "the pod was restarted"
    return seconds


def cut_off_pod(shop: Shop) -> str:
    """Cut one pod off from the database, and then another from the database and its peers."""
    first, second, _ = pods()
    alone = _cut_off(shop, first, DATABASE_PORT)
    partitioned = _cut_off(shop, second, DATABASE_PORT, 4370)
    return (
        f"unready after {alone:.0f} s without the database, {partitioned:.0f} s also without peers"
    )


SCENARIOS: dict[str, Callable[[Shop], str]] = {
    "rolling-update": rolling_update,
    "refused-build": refused_build,
    "killed-pod": killed_pod,
    "scaling": scaling,
    "workers": workers,
    "autoscaling": autoscale,
    "python-client": python_client,
    "database-outage": database_outage,
    "cut-off-pod": cut_off_pod,
    "lobby": lambda _shop: lobby.add_optional_field(),
    "lobby-upgrade": lambda _shop: lobby.stall_undo_and_upgrade(),
    "lobby-recreate": lambda _shop: lobby.recreate(),
    "lobby-dns-outage": lambda _shop: lobby.start_without_dns(),
    "lobby-dns-cache": lambda _shop: lobby.start_with_cached_nxdomain(),
}
