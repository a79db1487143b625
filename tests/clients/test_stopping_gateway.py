"""A client whose gateway is replaced in a rolling update."""

import signal
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any, Final

import pytest

from meshrt.python import MessagesMissed, Subscription, connect, disconnect, subscribe
from tests.clients.bank_nodes import COOKIE, BankNode
from tests.cluster.mesh_programs import killing_programs
from tests.support.proxy import Proxy

pytestmark = pytest.mark.slow

PATIENCE: Final = 60_000


def read_to_the_end(notes: Subscription[str]) -> None:
    """Check that a gap stands wherever a number is missing."""
    expected: int | None = 0
    while True:
        try:
            note = notes.get(PATIENCE)
        except MessagesMissed:
            expected = None
            continue
        if note == "end":
            return
        assert expected in (None, int(note))
        expected = int(note) + 1


def test_planned_stop_fails_and_doubles_no_request(package: Any, tmp_path: Path) -> None:
    vault, group = package.vault.Vault.named("vault"), package.vault.notes("update")
    with killing_programs(), ThreadPoolExecutor() as pool:
        staying, stopping = BankNode(tmp_path, "staying"), BankNode(tmp_path, "stopping")

        def repeat(action: Any) -> int:
            count = 0
            while stopping.process.poll() is None:
                action(count)
                count += 1
            return count

        with closing(Proxy(stopping.port)) as balancer:
            try:
                connect(f"127.0.0.1:{balancer.port}", cookie=COOKIE, timeout=PATIENCE)
                balancer.target = staying.port
                notes = subscribe(group, timeout=PATIENCE)
                actions = [
                    lambda n: vault.put(n, timeout=PATIENCE),
                    lambda n: vault.share(1, timeout=PATIENCE),
                    lambda n: package.Account.deposit("ann", 1, timeout=PATIENCE),
                    lambda n: package.refund.start(f"run-{n}", 1).result(PATIENCE),
                    lambda n: group.publish(str(n), timeout=PATIENCE),
                ]
                callers = [pool.submit(repeat, action) for action in actions]
                assert any(package.Account.balance("ann") >= 10 for _ in range(10_000))
                stopping.end(signal.SIGTERM)
                casts, _, deposits, _, _ = (caller.result() for caller in callers)
                assert vault.empty() == list(range(casts))
                assert package.Account.balance("ann") == deposits
                group.publish("end")
                read_to_the_end(notes)
            finally:
                stopping.kill()
                disconnect()
