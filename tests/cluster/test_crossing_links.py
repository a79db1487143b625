"""Links that cross unlinks: both ends believe the same in the end."""

from __future__ import annotations

from collections.abc import Callable

from tests.cluster.mesh_programs import Program


def test_both_ends_agree_about_a_link(run: Callable[..., Program]) -> None:
    far = run("crossing")
    near = run("crossing", far.first_line())
    near.expect("100 of 100 pairs agree")
    near.stop()
    far.stop()
