"""A node recognizes every cookie that a user could copy from the project."""

import re
from pathlib import Path

from meshrt.cluster.wire.cookies import weakness

ROOT = Path(__file__).parents[2]
PUBLISHED = (
    "README.md",
    "docs/**/*",
    "samples/**/*",
    "meshc/cli/templates/**/*",
    "meshrt/std/node.py",
)

# A `$` marks a value that is computed.
_QUOTED = r"""["']([^"'$\n]+)["']"""
PATTERNS = (
    rf"Node\.start(?:_client)?\(\s*[^\n]*?,\s*{_QUOTED},?\s*\)",
    rf"""(?:\bcookie|COOKIE)["']?\s*(?:=>|=|:|,\s*value:|\n\s*value:|,)\s*{_QUOTED}""",
    rf"--cookie[ =]{_QUOTED}",
    r"(?:COOKIE(?:=|: |,?\s+value: )|--cookie[ =]|=cookie=)([\w+/=-]+)",
    rf"(?:echo|printf) {_QUOTED} *> *\S*cookie",
)


def test_every_published_cookie_is_weak() -> None:
    files = [path for glob in PUBLISHED for path in ROOT.glob(glob) if path.is_file()]
    texts = [
        path.read_text(errors="replace") for path in files if path.suffix not in (".png", ".pyc")
    ]
    cookies = {cookie for text in texts for each in PATTERNS for cookie in re.findall(each, text)}
    assert {"a long and random secret", "a secret"} <= cookies
    # These two are from the documentation of the Mesh language.
    cookies |= {"my_cookie", "secret_cookie"}
    assert [cookie for cookie in cookies if weakness(cookie) is None] == []
