"""Mutual TLS between nodes, with certificates signed by a certificate authority."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import COOKIE, Member
from tests.support import forking
from tests.support.certificates import VARIABLES, TestAuthority

pytestmark = pytest.mark.slow


def status(node: Member, **environment: str) -> subprocess.CompletedProcess[str]:
    return forking.run(
        [sys.executable, "-m", "meshc", "cluster", "status", node.name, "--cookie", COOKIE],
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
        env=dict(os.environ) | environment,
    )


def test_peers_without_a_trusted_certificate_are_rejected_before_the_cookie_check(
    member: type[Member], tmp_path: Path
) -> None:
    authority = TestAuthority(tmp_path / "ours")
    of_a = authority.environment("a")
    a = member("a", **of_a)
    b = member("b", **authority.environment("b"))
    other = member("other", **TestAuthority(tmp_path / "other", "other").environment("x"))
    without = member("without")
    assert a.call("connect", b.name) == "0"
    assert b.nodes() == [a.name]
    for stranger in (other, without):
        assert stranger.call("connect", a.name) == "-3"
        stranger.error(f"cannot connect to {a.name}: handshake with")
        assert a.call("connect", stranger.name) == "-3"
        a.error("cannot connect to .* TLS error: CERTIFICATE_VERIFY_FAILED")
    assert a.nodes() == [b.name]
    assert f"local_node: {a.name}" in status(a, **of_a).stdout
    assert "possible certificate mismatch" in status(a).stderr
    assert "MESH_TLS_KEY is not" in status(a, **(of_a | {"MESH_TLS_KEY": ""})).stderr


def test_node_does_not_start_with_incomplete_tls_settings(
    member: type[Member], tmp_path: Path
) -> None:
    environment = TestAuthority(tmp_path / "ours").environment("a")
    a = member("a", **(environment | {VARIABLES[0]: ""}))
    a.expect("main: start -3 ")
    a.error("start: MESH_TLS_CERT is set, but MESH_TLS_CA is not")
