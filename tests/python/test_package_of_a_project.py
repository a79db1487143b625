"""Importing a Mesh project as a Python package, and using it with mypy, FastAPI and Pydantic."""

import asyncio
import copy
import dataclasses
import pickle
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import trio

import meshc.importer
from meshrt.python import MeshError
from tests.support import forking

HERE = Path(__file__).parent


@pytest.fixture(scope="module")
def shop() -> Any:
    """Import the project in `shop` as a package."""
    return meshc.importer.install(HERE / "shop")


def test_structs_and_variants_behave_like_dataclasses(shop: Any) -> None:
    order = shop.Several([shop.Item("tea", 4), {"name": "cake", "price": 3}])
    match order:
        case shop.Several([shop.Item(name), *rest]):
            assert (name, len(rest), shop.total(order)) == ("tea", 1, 7)
        case _:
            pytest.fail("the pattern for Several did not match")
    assert isinstance(order, shop.Order)
    assert not isinstance(order, shop.Empty)
    assert shop.total(shop.Empty()) == 0
    item = shop.Item(name="tea", price=4)
    assert item == shop.Item("tea", 4) == copy.copy(item) == copy.deepcopy(order)._0[0]
    assert hash(item) == hash(shop.Item("tea", 4))
    assert pickle.loads(pickle.dumps(order)) == order
    assert [field.name for field in dataclasses.fields(shop.Item)] == ["name", "price"]


def test_err_result_raises_mesh_error(shop: Any) -> None:
    assert shop.parse("12") == 12
    with pytest.raises(MeshError) as failed:
        shop.parse("x")
    assert failed.value.error == "'x' is no price"


def test_argument_of_the_wrong_type_raises_type_error(shop: Any) -> None:
    from shop.pricing.tax_rate import gross

    for call in (
        lambda: gross("x"),
        lambda: shop.Item("a", "x"),
        lambda: shop.taxed(["a", "x"]),
        lambda: shop.slow("x"),
    ):
        with pytest.raises(TypeError, match=r"^expected Int, found str: 'x'$"):
            call()


def test_aio_functions_run_under_asyncio_and_trio(shop: Any, mesh: Any) -> None:
    from shop import aio

    async def together() -> list[int]:
        # These calls never return, so all ten can only start if they run concurrently.
        inbox = mesh.Inbox()
        endless = [asyncio.create_task(aio.slow_after_telling(inbox.pid)) for _ in range(10)]
        for _ in endless:
            assert await asyncio.to_thread(inbox.get, 60_000) == "begun"
        return await asyncio.gather(*(aio.slow(n) for n in range(10)))

    assert asyncio.run(together()) == list(range(10))
    assert trio.run(aio.slow, 1) == 1


def test_cancelling_the_caller_stops_the_process(shop: Any, mesh: Any) -> None:
    from shop import aio

    inbox = mesh.Inbox()

    async def cancel_call() -> bool:
        with trio.CancelScope() as scope:
            async with trio.open_nursery() as nursery:
                nursery.start_soon(aio.slow_after_telling, inbox.pid)
                assert await inbox.aget() == "begun"
                scope.cancel()
        return scope.cancelled_caught

    assert trio.run(cancel_call)
    assert inbox.get(60_000) == "ended"


@pytest.mark.external
def test_mypy_checks_calls_against_generated_stubs(tmp_path: Path) -> None:
    pytest.importorskip("mypy")
    command = [sys.executable, "-m", "meshc", "stubs", HERE / "shop", "-o", tmp_path]
    forking.run(command, check=True, capture_output=True, timeout=120)
    (tmp_path / "use.py").write_text(
        "from shop import Empty, Item, Order, Several, aio, total\n"
        "from shop.pricing.tax_rate import gross\n"
        'gross("x")\n'
        'Item("a", "b")\n'
        "def names(order: Order) -> int:\n"
        "    match order:\n"
        "        case Several(items):\n"
        "            return len(items)\n"
        "async def main() -> None:\n"
        "    print(total(Empty()) + await aio.slow(1))\n"
    )
    done = subprocess.run(
        [sys.executable, "-m", "mypy", "--strict", "use.py"],
        cwd=tmp_path,
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )
    assert done.stdout.splitlines() == [
        'use.py:3: error: Argument 1 to "gross" has incompatible type '
        '"str"; expected "int"  [arg-type]',
        'use.py:4: error: Argument 2 to "Item" has incompatible type '
        '"str"; expected "int"  [arg-type]',
        "use.py:5: error: Missing return statement  [return]",
        "Found 3 errors in 1 file (checked 1 source file)",
    ]


@pytest.mark.external
def test_struct_works_as_a_fastapi_model(shop: Any) -> None:
    fastapi = pytest.importorskip("fastapi")
    testclient = pytest.importorskip("fastapi.testclient")
    app = fastapi.FastAPI()

    def tax(item: shop.Item) -> shop.Item:
        return shop.taxed(item)

    tax.__annotations__ = {"item": shop.Item, "return": shop.Item}
    app.post("/tax")(tax)
    client = testclient.TestClient(app)
    response = client.post("/tax", json={"name": "tea", "price": 100})
    assert (response.status_code, response.json()) == (200, {"name": "tea", "price": 120})
    for wrong in ("x", 2**64):
        assert client.post("/tax", json={"name": "tea", "price": wrong}).status_code == 422
    schema = client.get("/openapi.json").json()["components"]["schemas"]["Item"]
    assert schema["properties"]["price"]["type"] == "integer"


@pytest.mark.external
def test_sum_type_round_trips_through_pydantic(shop: Any) -> None:
    pydantic = pytest.importorskip("pydantic")
    order = shop.Several([shop.Item("tea", 4)])
    adapter = pydantic.TypeAdapter(shop.Order)
    written = adapter.dump_json(order)
    assert written == b'{"fields":[[{"name":"tea","price":4}]],"tag":"Several"}'
    assert adapter.validate_json(written) == order
