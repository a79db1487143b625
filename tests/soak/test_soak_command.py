"""`./scripts/check soak`: one short round, and unit tests of its checks."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.soak.growth import GROWTH, MARGIN, judge
from tests.soak.members import Failed, Member, agree, agree_about_links, make, time_to_agree

ROOT = Path(__file__).parents[2]
View = tuple[tuple[str, ...], dict[str, str]]


class FakeMember(Member):
    """A fake member with a fixed view and no OS process."""

    def __init__(self, name: str, view: View) -> None:
        super().__init__(name, [], "cookie", 1.0)
        self._view = view

    def view(self) -> View:
        return self._view


def test_differing_views_are_detected() -> None:
    both = ("a@h", "b@h")
    a = FakeMember("a@h", (both, {"leader": "a@h 4"}))
    b = FakeMember("b@h", (both, {"leader": "a@h 4"}))
    assert agree([a, b]) == ""
    assert time_to_agree([a, b], 60.0) < 60.0
    b._view = (both, {"leader": "b@h 4"})
    assert agree([a, b]) == "b@h finds leader at b@h 4, but another member finds it at a@h 4"
    b._view = (("b@h",), {})
    assert agree([a, b]) == "b@h sees ('b@h',)"
    with pytest.raises(Failed, match="b@h sees"):
        time_to_agree([a, b], 0.0)


def test_one_sided_link_is_detected(monkeypatch: pytest.MonkeyPatch) -> None:
    a, b = make(2, [20_000, 20_001], 1.0)
    monkeypatch.setattr(a, "ask", lambda _: f"<0.5>,<{b.name}.7.99>,<{b.name}.8.99>")
    monkeypatch.setattr(b, "ask", lambda _: f"<0.7>,<{a.name}.5.98>")
    assert (
        agree_about_links([a, b])
        == f"{a.name} 5 is linked to {b.name} 8, which is not linked to it"
    )
    monkeypatch.setattr(a, "ask", lambda _: f"<0.5>,<{b.name}.7.99>")
    assert agree_about_links([a, b]) == ""


def test_violation_reported_by_a_member_fails_the_check() -> None:
    (member,) = make(1, [20_000], 1.0)
    member.check()
    member._heard("VIOLATION: 5 from b@h after 3", member._lines)
    with pytest.raises(Failed, match="5 from b@h after 3"):
        member.check()


def test_memory_growth_is_detected() -> None:
    steady = [30_000_000, 44_000_000, 50_000_000, *[51_000_000] * 3, *[53_000_000] * 3]
    assert judge({"a1": steady, "b2": steady[:8]}) == "a1 51.0 to 53.0 MB"
    for grown in (GROWTH * 51_000_000 + MARGIN + 1, 2 * 51_000_000):
        with pytest.raises(Failed, match=r"memory grows: a1 51\.0 to"):
            judge({"a1": [*steady[:-1], int(grown)]})


@pytest.mark.release
def test_short_soak_converges() -> None:
    """Three nodes recover from a few seconds of faults. The number of faults depends on speed."""
    ran = subprocess.run(
        [
            sys.executable,
            "-m",
            "tests.soak",
            *("--members=3", "--seconds=0", "--faults=2.5", "--within=60", "--seed=4"),
        ],
        cwd=ROOT,
        env=os.environ | {"PYTHONPATH": str(ROOT)},
        capture_output=True,
        text=True,
        check=False,
    )
    assert ran.returncode == 0, ran.stdout + ran.stderr
    *_, last = ran.stdout.splitlines()
    found = re.fullmatch(r"1 round, (\d+) × kill, (\d+) × stop, (\d+) × cut; all views .*", last)
    assert found is not None, ran.stdout
    assert sum(map(int, found.groups())) > 0


@pytest.mark.slow
def test_real_members_converge_after_a_cut_connection() -> None:
    # The members reconnect, and `judge` in the program validates their messages.
    code = (
        "from tests.soak.members import make, time_to_agree\n"
        "from tests.support.free_ports import free_ports\n"
        "pair = make(2, free_ports(2), 60.0)\n"
        "try:\n"
        "    for member in pair: member.start()\n"
        "    for member in pair: member.wait_until_up()\n"
        "    time_to_agree(pair, 60)\n"
        "    assert pair[0].ask('cut|' + pair[1].name) == '0'\n"
        "    time_to_agree(pair, 60)\n"
        "    while int(pair[1].ask('count')) < 100: pass\n"
        "    for member in pair: member.check()\n"
        "finally:\n"
        "    for member in pair: member.kill()\n"
    )
    ran = subprocess.run(
        [sys.executable, "-c", code], cwd=ROOT, capture_output=True, text=True, check=False
    )
    assert ran.returncode == 0, ran.stdout + ran.stderr
