"""The conditions under which `./scripts/check kubernetes` refuses to start a kubelet."""

from pathlib import Path

import pytest

from tests.kubernetes import masks
from tests.support.isolation import Untested


@pytest.mark.parametrize(
    ("is_isolated", "has_route", "reason"),
    [
        (False, False, "not in namespaces"),
        (True, True, "not in namespaces"),
        (True, False, "does not mask"),
    ],
)
def test_check_stops_unless_the_masks_hold(
    is_isolated: bool, has_route: bool, reason: str, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    (setting := tmp_path / "setting").touch()
    (tmp_path / "masks").mkdir()
    monkeypatch.setattr(masks, "is_isolated", lambda: is_isolated)
    monkeypatch.setattr(masks, "has_route_to_outside", lambda: has_route)
    monkeypatch.setattr(masks, "_mount", lambda *_arguments: None)
    monkeypatch.setattr(masks, "_SETTINGS", {setting: 1})
    monkeypatch.setattr(masks, "_MASKS", tmp_path / "masks")
    monkeypatch.setattr(masks, "_CONTROL_GROUPS", tmp_path / "groups")
    with pytest.raises(Untested, match=reason):
        masks.apply_masks()
