"""The expiry and the revocation of tokens, and the meanings of grants."""

import time
from pathlib import Path

import pytest

from meshrt.cluster.clients.gateway import permissions
from meshrt.cluster.clients.gateway.permissions import Action, Definition, granted_actions
from meshrt.cluster.clients.gateway.token_status import TokenStatus
from meshrt.cluster.wire.tokens import Claims

WEB = Claims("web", (), 0, 2**33)


@pytest.fixture
def path(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("MESH_REVOKED_TOKENS_FILE", str(tmp_path / "revoked"))
    return tmp_path / "revoked"


def test_name_stays_revoked_until_two_reads_lack_it(path: Path) -> None:
    status = TokenStatus()
    refusals = []
    for text in ("other\n", "# Leaked.\r\n web  # today\r\n", "", ""):
        path.write_text(text)
        assert status.read() == ""
        refusals.append(status.refusal(WEB))
    assert refusals == ["", "the token `web` is revoked", "the token `web` is revoked", ""]


def test_damaged_or_missing_file_is_reported_and_restores_no_token(path: Path) -> None:
    status = TokenStatus()
    path.write_text("web\nweb, jobs\n")
    assert status.read().endswith("the name of one token on each line, unlike line 2")
    path.unlink()
    for _ in range(3):
        assert "cannot be read: No such file" in status.read()
    assert status.refusal(WEB)


def test_node_warns_once_before_a_token_expires(capsys: pytest.CaptureFixture[str]) -> None:
    status, now = TokenStatus(), int(time.time())
    for claims in (WEB, *[Claims("old", (), now - 100_000, now + 1000)] * 2):
        assert status.refusal(claims) == ""
    (line,) = capsys.readouterr().err.splitlines()
    assert "the token `old` expires at" in line
    assert status.refusal(Claims("old", (), 0, 60)).endswith("expired at 1970-01-01T00:01:00Z")


@pytest.mark.parametrize(
    ("grant", "expected"),
    [
        ("Order", ["Shop.Order.pay", "Shop.Order.place"]),
        ("Order.place", ["Shop.Order.place"]),
        ("Shop.Account.deposit", ["Shop.Account.deposit"]),
        ("Account.close", ["Bank.Account.close"]),
        # Two entities have this name, a module is not a grant, and neither is a prefix.
        *((grant, []) for grant in ("Account", "Account.deposit", "Shop", "Order.pla", "")),
    ],
)
def test_grant_names_exactly_one_definition(
    grant: str, expected: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    handlers = {
        "Shop.Order": ("place", "pay"),
        "Shop.Account": ("deposit",),
        "Bank.Account": ("deposit", "close"),
    }
    known = [
        Definition(name, {member: Action("entity", name, member) for member in members})
        for name, members in handlers.items()
    ]
    monkeypatch.setattr(permissions, "CATALOGUES", [lambda: known])
    granted = granted_actions(WEB._replace(allow=(grant,)))
    assert sorted(f"{action.definition}.{action.member}" for action in granted) == expected
