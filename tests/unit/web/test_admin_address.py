"""The value of `MESH_ADMIN`, and the errors that stop the start of a program."""

from __future__ import annotations

import sys

import pytest

from meshrt.program import run
from meshrt.web.http.admin import parse_address


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("9464", ("127.0.0.1", 9464)),
        ("0.0.0.0:0", ("0.0.0.0", 0)),
        ("shop-1.internal:65535", ("shop-1.internal", 65535)),
        ("[::]:9464", ("::", 9464)),
    ],
)
def test_address_is_parsed(text: str, expected: tuple[str, int]) -> None:
    assert parse_address(text) == expected


@pytest.mark.parametrize(
    "text", ["on", ":9464", "host:", "65536", "-1", "::1:9464", "[host]:1", "1\n", "\u0661"]
)
def test_invalid_address_stops_the_start_with_one_line(
    text: str, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_ADMIN", text)
    assert run(lambda _me: print("started"), admin=True) == 1
    output, error = capfd.readouterr()
    assert (output, error.count("\n")) == ("", 1)
    assert error.startswith("MESH_ADMIN must be PORT or HOST:PORT")


def test_missing_package_stops_the_start_with_one_line(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_ADMIN", "0")
    monkeypatch.delitem(sys.modules, "meshrt.observe.prometheus", raising=False)
    monkeypatch.setitem(sys.modules, "prometheus_client", None)
    assert run(lambda _me: print("started"), admin=True) == 1
    error = "MESH_ADMIN needs prometheus_client: pip install 'mesh-lang-py[observe]'\n"
    assert capfd.readouterr() == ("", error)


def test_empty_value_and_other_runs_open_no_port(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_ADMIN", "")
    assert run(lambda _me: None, admin=True) == 0
    # Migrations, the REPL and Python hosts start the runtime like this.
    monkeypatch.setenv("MESH_ADMIN", "0")
    assert run(lambda _me: None) == 0
    assert capfd.readouterr() == ("", "")
