"""`meshc token`."""

import os
import time
from pathlib import Path

import pytest

from meshrt.cluster.wire import tokens
from tests.support import forking

COOKIE = "the cookie of these tests"
ENTITY = """\
@entity service Account do
  fn init(_owner :: String) = 0

  call Deposit(cents :: Int) :: Int do |balance|
    (balance + cents, balance + cents)
  end
end
"""


def create(folder: Path, *arguments: str, cookie: str = COOKIE) -> tuple[int, str, str]:
    result = forking.meshc(
        ["token", "--name", "web", "--cookie", cookie, *arguments], folder, os.environ
    )
    return result.returncode, result.stdout, result.stderr


def test_token_has_the_grants_and_the_lifetime(tmp_path: Path) -> None:
    status, text, notes = create(tmp_path, "--allow", "A.b, c", "--allow", "c", "--ttl", "2h")
    token = tokens.parse(text)
    claims = tokens.decode_claims(token.claims)
    assert (status, claims.allow) == (0, ("A.b", "c"))
    assert token.key == tokens.derive_key(COOKIE, token.claims)
    assert claims.issued <= time.time() and claims.expires - claims.issued == 7201
    assert claims.expiry_text in notes and "the grants were not checked" in notes


@pytest.mark.parametrize("grant", ["*", "Account,", "Account.deposit:ann", "Group.subscribe:"])
def test_malformed_grant_is_a_usage_error(tmp_path: Path, grant: str) -> None:
    status, text, error = create(tmp_path, "--allow", grant)
    assert (status, text) == (2, "") and "is not a grant" in error


def test_weak_cookie_issues_no_token(tmp_path: Path) -> None:
    status, text, error = create(tmp_path, "--allow", "Account", cookie="secret")
    assert (status, text) == (1, "") and "shorter than 16 characters" in error


@pytest.mark.slow
def test_grants_are_checked_against_the_project(tmp_path: Path) -> None:
    (tmp_path / "mesh.toml").write_text('[package]\nname = "bank"\nversion = "0.1.0"\n')
    (tmp_path / "savings.mpl").write_text(ENTITY)
    workflow = '@stored("Main.old") @workflow pub fn renamed() = 1\n'
    (tmp_path / "main.mpl").write_text(f"{ENTITY}{workflow}fn main() = ()\n")
    for grant, message in (
        ("Account.deposit", "ambiguous. Use one of: "),
        ("renamed.strat", "Did you mean `renamed.start`?"),
        ("old", "has no `old`"),
    ):
        status, text, error = create(tmp_path, "--allow", grant)
        assert (status, text) == (2, "") and message in error
    assert create(tmp_path, "--allow", "Savings.Account.deposit,renamed,Group.publish:a*")[0] == 0


@pytest.mark.slow
def test_unknown_handler_lists_those_of_the_entity_in_the_named_module(tmp_path: Path) -> None:
    (tmp_path / "mesh.toml").write_text('[package]\nname = "bank"\nversion = "0.1.0"\n')
    (tmp_path / "savings.mpl").write_text(ENTITY.replace("Deposit", "Save"))
    (tmp_path / "main.mpl").write_text(f"{ENTITY}fn main() = ()\n")
    for module, handler in ("Main", "deposit"), ("Savings", "save"):
        status, text, error = create(tmp_path, "--allow", f"{module}.Account.withdraw")
        assert (status, text) == (2, "")
        assert f"has no `{module}.Account.withdraw`. Use one of: keys, {handler}\n" in error
