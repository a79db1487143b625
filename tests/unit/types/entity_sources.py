"""Builders of Mesh sources that declare an entity."""

from collections.abc import Callable
from typing import Any

Check = Callable[[str], Any]

GET = "call Get() :: Int do |n| (n, n) end"
PUT = "cast Put(value :: Int) do |_n| value end"


def entity(*members: str, name: str = "A", init: str = "fn init(_key :: String) = 0") -> str:
    return "\n".join([f"@entity service {name} do", init, *members, "end\n"])


def running(code: str) -> str:
    """Return a handler that runs `code`."""
    return f"cast Run() do |n|\nlet _ = {code}\nn\nend"
