"""The static list of peers, `MESH_PEERS`, like the `Epmd` strategy of Elixir's libcluster.

`Cluster.join` dials the peers. This module validates the list, and explains why a peer is missing.
"""

from collections.abc import Callable, Iterable
from math import inf

from meshrt.cluster.state.session import Outcome
from meshrt.cluster.wire import names
from meshrt.system.settings import PEERS


def configured_peers() -> list[names.NodeName]:
    """Return the nodes in `MESH_PEERS`, which may include this one. Raises `InvalidName`."""
    peers = []
    for entry in filter(None, map(str.strip, PEERS.get().split(","))):
        try:
            peers.append(names.parse(entry))
            # The default port of a name is not that of `Node.start_from_env`.
            if not names.has_port(entry):
                raise names.InvalidName(f"node name without a port: {entry}")
        except names.InvalidName as error:
            raise names.InvalidName(
                f"{PEERS} has an invalid entry ({error}). Use NAME@HOST:PORT or NAME@[IPV6]:PORT, "
                "separated by commas"
            ) from None
    return peers


class StaticPeers:
    """The log of failed dials to `peers`, which are expected to be up by the time `due`."""

    def __init__(self, peers: Iterable[str], due: float, report: Callable[[str], None]) -> None:
        self._logged_reasons = dict.fromkeys(peers, "")
        self._due = dict.fromkeys(self._logged_reasons, due)
        self._report = report

    def on_dial_failed(self, name: str, outcome: Outcome, reason: str, now: float) -> None:
        """Log the failure if its reason is new, unless the peer has stopped or may be starting."""
        is_expected = outcome is Outcome.NO_ANSWER and now < self._due.get(name, inf)
        if outcome is Outcome.SUPERSEDED or is_expected:
            return
        if self._logged_reasons.get(name, reason) != reason:
            self._logged_reasons[name] = reason
            self._report(f"cannot connect to {name} ({PEERS}), still trying: {reason}")

    def on_connected(self, name: str) -> None:
        """Arrange to log the next failure of a peer again."""
        if name in self._logged_reasons:
            self._logged_reasons[name] = ""
            self._due[name] = 0.0

    def on_stopped(self, name: str) -> None:
        """Expect no answer from a peer until it has connected again."""
        if name in self._due:
            self._due[name] = inf
