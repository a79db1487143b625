"""Deployments of `samples/lobby` with the template's manifests, and without a database."""

import secrets
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from tempfile import mkdtemp

from meshrt.system.settings import JOIN_TIMEOUT_MS
from tests.kubernetes import builds
from tests.kubernetes.cluster import (
    FILES,
    LOGS,
    apply,
    get,
    kubectl,
    kubectl_command,
    run,
    wait_until,
)
from tests.kubernetes.shop import Pod, create_secret, pods, read_manifests, request, wait_for_pods
from tests.web.lobby import FAILURES, Game

_SELECTOR = "app=lobby"

# The seconds of an outage of DNS. They outlast each wait for peers that has a limit.
_OUTAGE = 4 * JOIN_TIMEOUT_MS.default / 1000


class _Lobby:
    """The deployed sample. `address` is that of its Service for HTTP."""

    def __init__(self, stack: ExitStack) -> None:
        project = builds.write_project(Path(mkdtemp(dir=FILES)), builds.FIRST_LOBBY)
        self.manifests = read_manifests(project / "deploy/kubernetes.yml")
        self._stack = stack
        self._followed: list[Pod] = []
        create_secret("lobby", cookie=secrets.token_hex())
        self.deploy(builds.FIRST_LOBBY)
        self.address = get("service/lobby")["spec"]["clusterIP"]

    def deploy(self, build: str) -> None:
        """Apply the manifests with this image, without waiting."""
        apply(self.manifests.replace(builds.FIRST_LOBBY, build))

    def settle(self, build: str) -> list[Pod]:
        """Wait until only `build` runs, and the Service answers. Return the pods."""
        found = wait_for_pods(3, build, _SELECTOR)
        assert not any(pod.restarts for pod in found), "a pod has restarted"
        wait_until(lambda: "Mesh lobby" in request(self.address, "GET", "/").body, "it is served")
        for pod in found:
            self.follow_log(pod)
        return found

    def follow_log(self, pod: Pod) -> None:
        """Copy the log of `pod` to `LOGS`, because Kubernetes deletes it with the pod."""
        if pod not in self._followed:
            self._followed.append(pod)
            log = self._stack.enter_context(_log_of(pod).open("w"))
            follower = subprocess.Popen(kubectl_command("logs", "--follow", pod.name), stdout=log)
            self._stack.enter_context(follower)
            self._stack.callback(follower.kill)
            wait_until(lambda: "listening" in _log_of(pod).read_text(), "the log is copied")

    def check_logs(self) -> None:
        """Check that no pod has logged a failed request or a lost state."""
        for pod in self._followed:
            log = _log_of(pod).read_text()
            assert not any(text in log for text in FAILURES), f"a pod has logged a failure: {log}"


def _log_of(pod: Pod) -> Path:
    return LOGS / f"{pod.name}.log"


@contextmanager
def _deployed_lobby() -> Iterator[_Lobby]:
    """Apply the manifests of the first build, and delete all objects after the block."""
    with ExitStack() as stack:
        lobby = _Lobby(stack)
        yield lobby
        lobby.check_logs()
    kubectl("delete", "--filename=-", text=lobby.manifests)
    kubectl("delete", "secret/lobby")
    wait_for_pods(0, builds.FIRST_LOBBY, _SELECTOR)


def _ready_pods() -> list[Pod]:
    return [pod for pod in pods(_SELECTOR) if pod.is_ready]


def _unready_pods(reason: str) -> list[Pod]:
    """Return the pods whose `/readyz` fails with a body that contains `reason`."""
    started = [pod for pod in pods(_SELECTOR) if pod.address]
    responses = {pod: request(f"{pod.address}:9464", "GET", "/readyz") for pod in started}
    return [pod for pod, got in responses.items() if got.status == 503 and reason in got.body]


def add_optional_field() -> str:
    """Replace the build with one whose state has a new field, while players are connected."""
    game = Game()
    with _deployed_lobby() as lobby:
        lobby.settle(builds.FIRST_LOBBY)
        with game.playing(lambda: lobby.address):
            lobby.deploy(builds.CHANGED_LOBBY)
            lobby.settle(builds.CHANGED_LOBBY)
    return game.check_deployment()


def stall_undo_and_upgrade() -> str:
    """Deploy a build that cannot read the states, undo that, and deploy one that upgrades them."""
    game = Game()
    with _deployed_lobby() as lobby:
        old = lobby.settle(builds.FIRST_LOBBY)
        with game.playing(lambda: lobby.address):
            lobby.deploy(builds.UNREADABLE_LOBBY)
            (stalled,) = wait_until(lambda: _unready_pods("cannot read"), "a pod says why it fails")
            lobby.follow_log(stalled)
            remedy = "Return to the build that wrote the state"
            wait_until(lambda: remedy in _log_of(stalled).read_text(), "it logs the remedy")
            _wait_for_progress_deadline()
            assert _ready_pods() == old, "the ready pods have changed"
            game.await_points()
            kubectl("rollout", "undo", "deployment/lobby")
            assert lobby.settle(builds.FIRST_LOBBY) == old, "an old pod was replaced"
            game.await_points()
            game.check_undisturbed()
            lobby.deploy(builds.UPGRADED_LOBBY)
            lobby.settle(builds.UPGRADED_LOBBY)
    return f"stalled, undone and upgraded; {game.check_deployment()}"


def recreate() -> str:
    """Finish a stalled update with the strategy `Recreate`, and then restore the strategy."""
    rolling = "rollingUpdate: {maxSurge: 1, maxUnavailable: 0}"
    with _deployed_lobby() as lobby:
        wait_for_pods(3, builds.FIRST_LOBBY, _SELECTOR)
        # As with another version of Mesh, the old pods reject the new one.
        kubectl("delete", "secret/lobby")
        create_secret("lobby", cookie=secrets.token_hex())
        lobby.deploy(builds.CHANGED_LOBBY)
        wait_until(lambda: _unready_pods("rejects it"), "the new pod says why it is not ready")
        _wait_for_progress_deadline()
        started = time.monotonic()
        manifests = lobby.manifests.replace(builds.FIRST_LOBBY, builds.CHANGED_LOBBY)
        apply(manifests.replace(rolling, "type: Recreate"))
        new = lobby.settle(builds.CHANGED_LOBBY)
        seconds = time.monotonic() - started
        apply(manifests)
        assert get("deployment/lobby")["spec"]["strategy"]["type"] == "RollingUpdate"
        assert pods(_SELECTOR) == new, "restoring the strategy has replaced a pod"
    return f"the rolling update stalled, and Recreate took {seconds:.0f} s"


def _wait_for_progress_deadline() -> None:
    """Shorten the Deployment's progress deadline, and wait until Kubernetes reports the stall."""

    def set_deadline(seconds: str) -> None:
        patch = f'{{"spec": {{"progressDeadlineSeconds": {seconds}}}}}'
        kubectl("patch", "deployment/lobby", f"--patch={patch}")

    set_deadline("20")
    wait_until(lambda: "ProgressDeadlineExceeded" in str(get("deployment/lobby")), "it has stalled")
    set_deadline("null")


def start_without_dns() -> str:
    """Start the lobby while the DNS server receives no packets, and players try to connect."""
    rule = "INPUT", "-p", "udp", "--dport", "53", "--jump", "DROP"
    run("iptables", "--insert", *rule)
    game = Game()
    with _deployed_lobby() as lobby, game.connecting(lambda: lobby.address):
        wait_until(lambda: len(_unready_pods("")) == 3, "the pods have started")
        until = time.monotonic() + _OUTAGE
        _stay_unready_until(lambda: time.monotonic() > until, "the outage is over")
        assert len(_unready_pods("DNS lookup of lobby-nodes")) == 3, "a pod does not blame DNS"
        run("iptables", "--delete", *rule)
        started = time.monotonic()
        lobby.settle(builds.FIRST_LOBBY)
        seconds = time.monotonic() - started
    return (
        f"unready for {_OUTAGE:.0f} s, ready {seconds:.0f} s after DNS; {game.check_undisturbed()}"
    )


def start_with_cached_nxdomain() -> str:
    """Start the lobby just after a lookup of its seed, whose failure CoreDNS keeps for 30 s.

    The first pod causes the same if it looks before Kubernetes has published its address.
    """

    def is_listed() -> bool:
        command = "sh", "-c", "getent ahosts lobby-nodes || true"
        return bool(kubectl("exec", "deployment/shop", "--", *command))

    wait_until(lambda: not is_listed(), "DNS has forgotten any earlier lobby")
    started = time.monotonic()
    game = Game()
    with _deployed_lobby() as lobby, game.connecting(lambda: lobby.address):
        _stay_unready_until(is_listed, "DNS lists the pods")
        seconds = time.monotonic() - started
        lobby.settle(builds.FIRST_LOBBY)
    return f"unready for the {seconds:.0f} s of the cached answer; {game.check_undisturbed()}"


def _stay_unready_until(condition: Callable[[], bool], event: str) -> None:
    """Wait for `condition`, and check that no pod is ready before it holds."""

    def is_over() -> bool:
        ready = _ready_pods()
        has_happened = condition()
        assert has_happened or not ready, f"{ready[0].name} was ready before {event}"
        return has_happened

    wait_until(is_over, event)
