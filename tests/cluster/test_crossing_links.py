"""Races between link and unlink: both processes eventually agree on the state of the link."""

from collections.abc import Callable

import pytest

from tests.cluster.mesh_programs import Program

pytestmark = pytest.mark.slow


def test_both_processes_agree_after_concurrent_link_and_unlink(run: Callable[..., Program]) -> None:
    far = run("crossing")
    near = run("crossing", far.first_line())
    near.expect("100 of 100 pairs agree")
    near.stop()
    far.stop()
