"""For random values of random types, the patches of `HTTP.watch` rebuild `Json.encode`.

Each seed generates a program with random types, and a service for each that stores a posted value.
The patches are applied by the `jsonpatch` library, and by `watch.js` under Node.js.
"""

import json
import random
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.web.http_client import Client, port_of
from tests.web.watch_clients import EventFollower, SocketFollower, run_node

pytestmark = pytest.mark.slow

FRESH = sentinel("FRESH")
KEYS = ["", "-", "~", "/", "~0", "~1", "a/b", "__proto__", "length", "0", "10", '"', "é\n", "😀"]
KEYS += [f"k{number}" for number in range(20)]
FIELDS = ["id", "xid", "class", "items", "value", "length", "__proto__", "größe", "mesh_name"]
LEAVES: dict[str, list[Any]] = {
    "Int": [0, 1, -7, 1 << 40],
    "Float": [0.0, -0.0, 1.5, 1e-7, 1e300],
    "Decimal": [1, 1.5, -2.25],
    "Bool": [True, False],
    "String": ["", "0", "[1]", '"id":,', "a\r\nb", "\u2028😀"],
    "Json": [0, "0", [], {}, [1, {"a": None}], {"__proto__": {"id": 1}}, {"a": 1, "b": "x,"}],
    "DateTime": ["2027-01-04T21:00:00Z", "1970-01-01T00:00:00.000001Z"],
}

SERVICE = """
@sharded service S{n} do
  fn init(_key :: Int) -> Step<Option<{type}>> = Step {{ number: 0, content: None }}

  call Set(step :: Step<Option<{type}>>) :: () do |_old|
    (step, ())
  end

  watch Latest() :: Step<Option<{type}>> do |step|
    step
  end
end

fn set{n}(request) do
  S{n}.set(0, Json.decode(Request.body(request)).unwrap())
  HTTP.response(200, Json.encode(Watch.get(S{n}.latest(0))))
end
"""
ROUTES = """
    |> HTTP.on_get("/{n}", fn request -> HTTP.watch(request, S{n}.latest(0)) end)
    |> HTTP.on_post("/{n}", set{n})"""


@dataclass
class RandomType:
    """A type's source, and a function that returns a variation of a JSON value, or a new one."""

    source: str
    vary: Callable[[Any], Any]


class Generator:
    def __init__(self, seed: int) -> None:
        self.rng = random.Random(seed)
        self.declarations = ["struct Step<T> do\nnumber :: Int\ncontent :: T\nend deriving(Json)"]

    def type(self, depth: int) -> RandomType:
        if depth == 0:
            name = self.rng.choice([*LEAVES, "Json", "DateTime"])
            return RandomType(name, lambda _: self.rng.choice(LEAVES[name]))
        kinds = [self.option, self.list, self.map, self.struct, self.struct, self.sum]
        return self.rng.choice(kinds)(self.type(depth - 1), depth)

    def option(self, inner: RandomType, _depth: int) -> RandomType:
        def vary(old: Any) -> Any:
            return None if self.rng.random() < 0.15 else inner.vary(FRESH if old is None else old)

        return RandomType(f"Option<{inner.source}>", vary)

    def list(self, inner: RandomType, _depth: int) -> RandomType:
        rng = self.rng

        def vary(old: Any) -> Any:
            items = [inner.vary(FRESH) for _ in range(rng.randrange(5))] if old is FRESH else old[:]
            for _ in range(rng.randrange(4)):
                at = rng.randint(0, len(items))
                if at < len(items) and rng.random() < 0.5:
                    items[at] = inner.vary(items[at])
                else:
                    added = [inner.vary(FRESH) for _ in range(rng.randrange(3))]
                    items[at : at + rng.randrange(3)] = added
            return items

        return RandomType(f"List<{inner.source}>", vary)

    def map(self, inner: RandomType, _depth: int) -> RandomType:
        rng = self.rng

        def vary(old: Any) -> Any:
            entries = {} if old is FRESH else dict(old)
            for _ in range(rng.randrange(4)):
                key = rng.choice([*entries] if entries and rng.random() < 0.6 else KEYS)
                if rng.random() < 0.25:
                    entries.pop(key, None)
                else:
                    entries[key] = inner.vary(entries.get(key, FRESH))
            return entries

        return RandomType(f"Map<String, {inner.source}>", vary)

    def struct(self, inner: RandomType, depth: int) -> RandomType:
        rng = self.rng
        first, *others = rng.sample(FIELDS, rng.randint(1, 4))
        fields = {name: self.type(rng.randrange(depth)) for name in others}
        name, is_generic = f"T{len(self.declarations)}", rng.random() < 0.5
        lines = [f"{first} :: {'T' if is_generic else inner.source}"]
        lines += [f"{field} :: {type_.source}" for field, type_ in fields.items()]
        head = f"struct {name}{'<T>' if is_generic else ''} do"
        self.declarations.append("\n".join([head, *lines, "end deriving(Json)"]))
        fields[first] = inner

        def vary(old: Any) -> Any:
            if old is FRESH:
                return {field: type_.vary(FRESH) for field, type_ in fields.items()}
            return old | {f: t.vary(old[f]) for f, t in fields.items() if rng.random() < 0.7}

        return RandomType(f"{name}<{inner.source}>" if is_generic else name, vary)

    def sum(self, inner: RandomType, _depth: int) -> RandomType:
        name = f"T{len(self.declarations)}"
        self.declarations.append(f"type {name}<T> do\n{name}A\n{name}B(T)\nend deriving(Json)")

        def vary(_old: Any) -> Any:
            tag, fields = self.rng.choice([("A", []), ("B", [inner.vary(FRESH)])])
            return {"tag": name + tag, "fields": fields}

        return RandomType(f"{name}<{inner.source}>", vary)


def exact(value: Any) -> str:
    """Return a string that tells `true` from 1, and the two zeros apart."""
    return json.dumps(value, sort_keys=True)


@pytest.mark.parametrize("seed", range(6))
def test_patches_rebuild_the_encoded_value(seed: int, tmp_path: Path) -> None:
    generator = Generator(seed)
    types = [generator.type(1 + n % 4) for n in range(12)]
    services = [SERVICE.format(n=n, type=type_.source) for n, type_ in enumerate(types)]
    routes = "".join(ROUTES.format(n=n) for n in range(len(types)))
    main = f"fn main() do\n  HTTP.router(){routes}\n    |> HTTP.serve(0)\nend\n"
    (path := tmp_path / "types.mpl").write_text(
        "\n".join([*generator.declarations, *services, main])
    )
    messages, expected = [], []
    with killing_programs(), Client(port := port_of(Program(path))) as client:
        for n, type_ in enumerate(types):
            with (SocketFollower, EventFollower)[seed % 2](port, f"/{n}") as follower:
                expected.append(follower.next_value())
                content = FRESH
                for number in range(1, 31):
                    content = type_.vary(content)
                    body = json.dumps({"number": number, "content": content}).encode()
                    response = client.request(f"/{n}", method="POST", body=body)
                    expected.append(json.loads(response.body))
                    assert exact(follower.next_value()) == exact(expected[-1]), type_.source
                messages.append(follower.patches)
    assert any(patch.count("/content/") for patches in messages for patch in patches)
    lines = run_node("replay.mjs", tmp_path, json.dumps(messages)).split("\n")[:-1]
    assert [*map(json.loads, lines)] == expected
