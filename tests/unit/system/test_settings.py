"""The values that the settings accept, and the warnings about unknown variables."""

import pytest

from meshrt.system import settings, unknown_variables
from meshrt.system.settings import DECLARED, Bounded, InvalidSetting, Setting, Text
from tests.support.environment import only_variables

VALIDATED = [setting for setting in DECLARED.values() if not isinstance(setting, Text)]
BOUNDED = [setting for setting in VALIDATED if isinstance(setting, Bounded)]

# No setting accepts these. `float` overflows on the third last, and `int` rejects the second last.
INVALID = ["5s", "10k", "two", "yes", "-1", "+1", "1.5", "1e3", "1_000", "1 0", "١٠٠", "²"]
INVALID += ["9" * 400, "9" * 5000, "\udcff"]


@pytest.fixture(autouse=True)
def no_earlier_warnings(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(unknown_variables, "_reported", set())


def value_of(setting: Setting, text: str) -> object:
    with only_variables(**{setting.name: text}):
        return setting.get()


def check(**variables: str) -> list[str]:
    with only_variables(**variables):
        return settings.check()


def error_of(**variables: str) -> str:
    with pytest.raises(InvalidSetting) as caught:
        check(**variables)
    return str(caught.value)


@pytest.mark.parametrize("setting", [s for s in VALIDATED if s != settings.CLUSTER_PORT], ids=str)
def test_invalid_value_fails_the_check_with_one_short_line(setting: Setting) -> None:
    for text in INVALID:
        if setting is settings.NODE_ROLES:
            # Most of these words are valid roles.
            text = f"{text},"
        message = error_of(**{setting.name: text})
        assert message.startswith(f"{setting} ")
        assert message.isprintable() and len(message) < 300
        if setting is not settings.STORE and text.isprintable():
            assert f"`{text[:50]}" in message


@pytest.mark.parametrize("setting", BOUNDED, ids=str)
def test_bounds_are_inclusive_and_nothing_is_clamped(setting: Bounded) -> None:
    for number in setting.minimum, setting.maximum:
        assert str(value_of(setting, str(number))) == str(number)
    for number in setting.minimum - 1, setting.maximum + 1:
        with pytest.raises(InvalidSetting, match=f"from {setting.minimum} to {setting.maximum}"):
            value_of(setting, str(number))


@pytest.mark.parametrize(
    ("name", "text", "expected"),
    [
        ("MESH_LEASE_MS", "5s", "an integer number of milliseconds from 100 to 999999999999"),
        ("MESH_CORES", "two", "an integer from 1 to 4096"),
        ("MESH_NODE_ROLES_ONLY", "off", "`0`, `1`, `false` or `true`"),
        ("MESH_REPL", "yes", "`allow` or unset"),
        ("MESH_NODES", "many", "`auto` or a number from 1 to 128"),
    ],
)
def test_error_says_what_is_expected(name: str, text: str, expected: str) -> None:
    assert error_of(**{name: text}) == f"{name} must be {expected}, not `{text}`"


@pytest.mark.parametrize("setting", [s for s in VALIDATED if s != settings.CLUSTER_PORT], ids=str)
def test_error_has_no_password(setting: Setting) -> None:
    assert "hunter2" not in error_of(**{setting.name: "mysql://ann:hunter2@db/shop"})


def test_blank_value_counts_as_unset() -> None:
    for setting in DECLARED.values():
        if setting is not settings.STORE:
            with only_variables():
                default = setting.get()
            assert value_of(setting, "") == value_of(setting, " \n") == default, setting


def test_surrounding_whitespace_is_ignored_except_in_paths_and_secrets() -> None:
    assert value_of(settings.NET_TICKTIME_MS, " 1500\n") == 1500
    assert value_of(settings.REPL, "allow\r\n") == "allow"
    assert value_of(settings.NODE_HOST, " vm ") == "vm"
    assert value_of(settings.CLUSTER_COOKIE, " c\n") == " c\n"
    assert value_of(settings.STORE, "sqlite:a.db ") == "sqlite:a.db "


def test_switch_accepts_digits_and_words() -> None:
    for text, expected in {"": False, "1": True, "true": True, "0": False, "false": False}.items():
        with only_variables(MESH_NODE_ROLES_ONLY=text):
            assert settings.NODE_ROLES_ONLY.is_enabled() is expected


@pytest.mark.parametrize(
    ("url", "text"),
    [
        ("", "MESH_STORE is empty. Set it to sqlite:PATH or postgres://"),
        (" ", "MESH_STORE is empty"),
        ("store.db", "MESH_STORE is invalid"),
        ("sqlite:", "MESH_STORE is invalid"),
        ("host=db password=secret", "MESH_STORE is invalid"),
        ("sqlite:///store.db", "directly after `sqlite:`"),
        ("sqlite::memory:", "directly after `sqlite:`"),
    ],
)
def test_invalid_store_is_rejected_without_quoting_it(url: str, text: str) -> None:
    message = error_of(MESH_STORE=url)
    assert text in message and "secret" not in message


def test_address_has_a_host_and_a_port() -> None:
    assert value_of(settings.ADMIN, "9464") == ("127.0.0.1", 9464)
    assert value_of(settings.ADMIN, "0.0.0.0:0") == ("0.0.0.0", 0)
    assert value_of(settings.ADMIN, "shop-1.internal:65535") == ("shop-1.internal", 65535)
    assert value_of(settings.ADMIN, "[::]:9464") == ("::", 9464)
    for text in ":9464", "host:", "65536", "::1:9464", "[host]:1":
        assert error_of(MESH_ADMIN=text).startswith("MESH_ADMIN must be PORT or HOST:PORT")


def test_check_leaves_the_identity_of_a_node_to_start_from_env() -> None:
    assert check(MESH_CLUSTER_PORT="x", MESH_NODE_NAME="no name", MESH_NODE_BIND=":") == []


@pytest.mark.parametrize(
    ("name", "suggestion"),
    [
        ("MESH_NET_TICKTIME", "; did you mean MESH_NET_TICKTIME_MS?"),
        ("MESH_TICKTIME_MS", "; did you mean MESH_NET_TICKTIME_MS?"),
        ("MESH_CLUSTER_COOKEI", "; did you mean MESH_CLUSTER_COOKIE?"),
        ("MESH_COOKIE", "; did you mean MESH_CLUSTER_COOKIE?"),
        ("MESH_PORT", ""),
        ("MESH_CLUSTR_PORT", "; did you mean MESH_CLUSTER_PORT?"),
        ("MESH_log", "; did you mean MESH_LOG?"),
        ("MESH_QUUX", ""),
    ],
)
def test_unknown_variable_gets_one_warning_without_its_value(name: str, suggestion: str) -> None:
    assert check(**{name: "secret"}) == [f"unknown environment variable {name}{suggestion}"]
    assert check(**{name: "secret"}) == []


def test_warning_escapes_the_name() -> None:
    assert check(**{"MESH_\n\x1b": ""}) == ["unknown environment variable MESH_\\n\\u001b"]


@pytest.mark.parametrize("levels", ["error", "mesh.settings=none"])
def test_log_level_hides_the_warnings(levels: str) -> None:
    assert check(MESH_QUUX="", MESH_LOG=levels) == []
    assert check(MESH_QUUX="", MESH_LOG="error,mesh.settings=warning") != []


@pytest.mark.parametrize("service", ["MESH", "MESH_CLUSTER", "MESH_ADMIN"])
def test_variables_of_a_kubernetes_service_are_accepted(service: str) -> None:
    suffixes = ["SERVICE_HOST", "SERVICE_PORT", "SERVICE_PORT_HTTP", "PORT", "PORT_4370_TCP"]
    suffixes += [f"PORT_4370_TCP_{part}" for part in ("PROTO", "PORT", "ADDR")]
    assert check(**{f"{service}_{suffix}": "tcp://10.0.0.1:4370" for suffix in suffixes}) == []
