"""Redaction of the credentials in URLs."""

import pytest

from meshrt.system.redaction import hide_passwords, redact_url


@pytest.mark.parametrize(
    "password",
    [
        "secret",
        "a@b",
        "a/b",
        "a#b",
        "a?b",
        "a:b",
        "12/3",
        "a b c",
        "a://b",
        "a@b/c@d",
        '"',
        "[",
        "",
    ],
)
@pytest.mark.parametrize("scheme", ["postgres", "https", "git+ssh", ""])
def test_password_is_hidden_whatever_it_contains(scheme: str, password: str) -> None:
    text = f"cannot open `{scheme}://ann:{password}@db:5432/shop`: refused"
    assert redact_url(text) == f"cannot open `{scheme}://***@db:5432/shop`: refused"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("https://token@host/a.git", "https://***@host/a.git"),
        ("git+HTTPS://token@host", "git+HTTPS://***@host"),
        ("wss://token@host", "wss://***@host"),
        ("https://token:x-oauth-basic@host", "https://***@host"),
        ("postgres://ann@corp:secret@db", "postgres://***@db"),
        ("postgres://ann.lee:1234@db", "postgres://***@db"),
        ("postgres:///ann:secret@db", "postgres:///***@db"),
        ("postgres:/ann:secret@db", "***@db"),
        ("postgres//ann:secret@db", "postgres//***@db"),
        ("bad URL 'ann:secret@db/shop'", "bad URL '***@db/shop'"),
        ("http://a:b@c and\nhttp://d:e@f", "http://***@c and\nhttp://***@f"),
        ('["http://a/","http://d:e@f"]', '["http://a/","http://***@f"]'),
        ("postgres://db?password=secret&port=1", "postgres://db?password=***&port=1"),
        ("postgres://db:1/x?a=1&sslpassword=a@b#c&d", "postgres://db:1/x?a=1&sslpassword=***"),
        ('"http://a:b@c/?Access_Token=d"e": 404', '"http://***@c/?Access_Token=***": 404'),
    ],
)
def test_credentials_are_hidden(text: str, expected: str) -> None:
    assert redact_url(text) == expected
    assert redact_url(expected) == expected


@pytest.mark.parametrize(
    "text",
    [
        "postgres://ann@db:5432/shop",
        "ssh://git@host/a.git",
        "git@host:team/a.git",
        "https://host/@scope/name",
        "http://localhost:8080/users/ann@example.org",
        "http://[::1]:8080/@ann",
        "http://host:8080 belongs to ann@example.org",
        "https://host: refused by a@127.0.0.1",
        "node a@127.0.0.1:9000",
        "let password = read()",
        "https://host/?xsig=1&signal=2&SignatureVersion=4",
    ],
)
def test_text_without_credentials_is_unchanged(text: str) -> None:
    assert redact_url(text) == text


@pytest.mark.slow
@pytest.mark.parametrize("unit", ["a", "/", "//a:", "//a:b ", "a.", "?token", "&", "@", "//a"])
def test_long_hostile_text_does_not_cause_backtracking(unit: str) -> None:
    # A quadratic search would not finish within the timeout of the test.
    assert redact_url(unit * 50_000 + "\nhttp://a:b@c").endswith("\nhttp://***@c")


@pytest.mark.parametrize(
    "name",
    [
        *("AWSAccessKeyId", "Signature", "X-Amz-Signature", "X-Amz-Credential"),
        *("GoogleAccessId", "X-Goog-Signature", "X-Goog-Credential", "sig"),
    ],
)
def test_credentials_of_a_signed_url_are_hidden(name: str) -> None:
    url = "https://host/file?v=1&{}={}&Expires=60"
    assert redact_url(url.format(name, "a/b%2B=")) == url.format(name, "***")


def test_secret_parameter_is_hidden_after_a_path_without_a_host() -> None:
    text = "Max retries exceeded with url: /file?token={} (refused by a:b@c)"
    assert hide_passwords(text.format("secret")) == text.format("***")


@pytest.mark.parametrize("quote", ['"', '\\"'], ids=["JSON", "quoted JSON"])
@pytest.mark.parametrize(
    ("members", "secret"),
    [
        ('"error":"quota exceeded","user":"ann@example.com"', None),
        ('"at":"12:30","next":"https://b.com","user":"ann@example.com"', None),
        ('"db":"postgres://u:secret@db"', "u:secret"),
        ('"error":"a b","user":"ann@b.com","db":"postgres://u:sec ret@db"', "u:sec ret"),
        ('"db":"u:sec/ret@db"', "u:sec/ret"),
        ('"db":"u:secret@db","next":"http://a:b@c"', 'u:secret@db","next":"http://a:b'),
    ],
)
def test_host_at_the_end_of_a_json_string_is_not_a_user_name(
    members: str, secret: str | None, quote: str
) -> None:
    text = f'{{"api":"https://api.example.com",{members}}}'
    expected = text.replace(secret, "***") if secret else text
    assert redact_url(text.replace('"', quote)) == expected.replace('"', quote)


@pytest.mark.parametrize("credentials", ['ann:12","a', 'ann.lee:12","a', 'a"b:c', '"ann":c'])
def test_quote_in_credentials_does_not_end_them(credentials: str) -> None:
    assert redact_url(f'"postgres://{credentials}@db"') == '"postgres://***@db"'


@pytest.mark.parametrize("unit", ['//a",', '"a:', '"a', "\\", "/\\", "/", "#a_", "?a."])
def test_long_hostile_json_does_not_cause_backtracking(unit: str) -> None:
    assert redact_url('//a",' + unit * 50_000 + '"@\nhttp://a:b@c').endswith("\nhttp://***@c")


@pytest.mark.parametrize("start", ["#access_token", "?pass", "?a=1&auth", "?key", "?secret_key"])
def test_secret_parameter_of_a_query_or_fragment_is_hidden(start: str) -> None:
    url = "https://host/{}={}&bypass=1&monkey=2&author=3"
    assert redact_url(url.format(start, "secret")) == url.format(start, "***")


@pytest.mark.parametrize("slash", ["\\/", "\\\\/"], ids=["JSON", "quoted JSON"])
@pytest.mark.parametrize(
    ("text", "secret"),
    [
        ("postgres://u:secret@db/shop", "u:secret"),
        ('{"db":"postgres://u:se/c ret@db"}', "u:se/c ret"),
        ("https://secret@host", "secret"),
        ("https://host/#token=secret", "secret"),
        ("http://localhost:8080/users/ann@example.org", None),
        ('["https://a.com","https://b.com/@ann"]', None),
    ],
)
def test_url_with_escaped_slashes_is_redacted(text: str, secret: str | None, slash: str) -> None:
    expected = text.replace(secret, "***") if secret else text
    assert hide_passwords(text.replace("/", slash)) == expected.replace("/", slash)


def test_url_does_not_hide_the_words_of_other_lines_unless_they_repeat_its_password() -> None:
    text = 'left: "to:ada@example.com"\nopens postgres://{0}@db\nnear {0}@db\nto:bob@example.com'
    assert hide_passwords(text.format("ann:secret")) == text.format("***")
