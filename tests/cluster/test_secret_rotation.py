"""Renewed secrets apply to new connections, and open connections stay."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
import trio

from meshrt.node.wire.ca_certificates import Authority
from meshrt.node.wire.dialling import DialFailed, dial
from tests.cluster.connected_nodes import TWO, Node, connect, run
from tests.support.certificates import TestAuthority


def test_both_sides_of_a_handshake_use_renewed_certificates(tmp_path: Path) -> None:
    async def scenario() -> None:
        a, b = map(Node, TWO)
        old = TestAuthority(tmp_path)
        for node, name in ((a, "a"), (b, "b")):
            files = Authority(*old.environment(name).values())
            node.wire = replace(node.wire, certificates=files.renewable(node.lines.append))
        async with trio.open_nursery() as nursery:
            for node in (a, b):
                nursery.start_soon(node.serve)
            await connect(a, b, nursery)
            new = TestAuthority(tmp_path, "new")
            new.environment("a")
            # The new CA has not signed b's certificate yet, so b keeps its old files.
            with pytest.raises(DialFailed, match="CERTIFICATE_VERIFY_FAILED"):
                await dial(a.wire, b.name)
            new.environment("b")
            await connect(a, b, nursery)
            assert a.owner.lost == b.owner.lost == []
            nursery.cancel_scope.cancel()

    run(scenario)
