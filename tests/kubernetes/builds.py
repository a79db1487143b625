"""Builds of the project that `meshc init --deploy kubernetes` generates.

They keep its `Dockerfile`. The shop gets a large stock, a workflow that waits for a signal, a
step with a role, and a Python client. The lobby replaces the program with `samples/lobby`.
"""

import shutil
import subprocess
import sys
from pathlib import Path
from typing import Final

from tests.support.project_files import write_files
from tests.web import lobby

FIRST: Final = "registry.example.com/shop:0.1.0"
CHANGED: Final = "registry.example.com/shop:0.2.0"
REFUSED: Final = "registry.example.com/shop:0.3.0"
FIRST_LOBBY: Final = "registry.example.com/lobby:0.1.0"
CHANGED_LOBBY: Final = "registry.example.com/lobby:0.2.0"
UNREADABLE_LOBBY: Final = "registry.example.com/lobby:0.3.0"
UPGRADED_LOBBY: Final = "registry.example.com/lobby:0.4.0"

_LOBBIES: Final = {
    FIRST_LOBBY: (),
    CHANGED_LOBBY: lobby.OPTIONAL_FIELD,
    UNREADABLE_LOBBY: lobby.REQUIRED_FIELD,
    UPGRADED_LOBBY: lobby.UPGRADE,
}

ALL: Final = FIRST, CHANGED, REFUSED, *_LOBBIES

STOCK: Final = 1_000_000
PRODUCTS: Final = [f"tea-{number}" for number in range(12)]

_WORKFLOWS = """
pub fn arrival() -> Signal<Bool> = Signal.of("arrival")

@workflow pub fn preorder(order :: String) do
  dispatch("deposit", order)
  let _ = Workflow.receive(arrival(), :infinity)
  dispatch("delivery", order)
end

@step(on: "worker") fn engrave(order :: String) do
  post(Env.get("WAREHOUSE_URL", ""), json { product: "engraving", order: order, build: 1 })
end

@workflow pub fn engraving(order :: String) = engrave(order)

pub fn act(action :: String, order :: String) do
  if action == "preorder" do
    let _ = Workflow.start(order, preorder, order)
    ()
  else if action == "engrave" do
    let _ = Workflow.start(order, engraving, order)
    ()
  else
    Workflow.signal(Workflow.handle(order, preorder), arrival(), true)
  end
end
"""

_ROUTE = """HTTP.router()
    |> HTTP.on_put("/actions/:action/:id", fn request ->
      Shipping.act(Request.param(request, "action").unwrap(), Request.param(request, "id").unwrap())
      HTTP.response(200, "")
    end)
"""

_CLIENT = '''"""Sell an item for each line of the input, and print the result."""
import sys

import meshc.importer
from meshrt.python import connect

meshc.importer.install("/srv/app")

from app.sales import Stock

connect()
for line in sys.stdin:
    product, order = line.split()
    print(Stock.sell(product, order, id=order), flush=True)
'''


def replace(path: Path, old: str, new: str) -> None:
    """Replace the only occurrence of a string in a file."""
    text = path.read_text()
    assert text.count(old) == 1, f"{path.name} of the template must contain {old!r} once"
    path.write_text(text.replace(old, new))


def _init(directory: Path, name: str, template: str) -> Path:
    options = ["--template", template, "--deploy", "kubernetes"]
    command = [sys.executable, "-m", "meshc", "init", name, *options]
    subprocess.run(command, cwd=directory, check=True, capture_output=True)
    return directory / name


def write_project(directory: Path, build: str) -> Path:
    """Create the project of a build of `ALL` in `directory`, and return its path."""
    if build in _LOBBIES:
        project = _init(directory, "lobby", "cluster")
        shutil.rmtree(project / "tests")
        for source in project.glob("*.mpl"):
            source.unlink()
        return lobby.write_lobby(project, _LOBBIES[build])
    project = write_files(_init(directory, "shop", "durable"), {"client.py": _CLIENT})
    api, sales, shipping = (project / f"{name}.mpl" for name in ("api", "sales", "shipping"))
    replace(sales, ") = 10\n", f") = {STOCK}\n")
    replace(sales, '["sencha", "assam", "rooibos"]', str(PRODUCTS).replace("'", '"'))
    replace(shipping, "order: order }", f"order: order, build: {2 if build == CHANGED else 1} }}")
    shipping.write_text(shipping.read_text() + _WORKFLOWS)
    replace(api, "from Sales", "import Shipping\nfrom Sales")
    replace(api, "HTTP.router()\n", _ROUTE)
    if build == CHANGED:
        # A new handler changes the schema that the store records.
        handler = "call Restock(items :: Int) :: Int do |n|\n    (n + items, n)\n  end"
        replace(sales, "call Available", f"{handler}\n\n  call Available")
    if build == REFUSED:
        # This build cannot replay an unfinished preorder.
        replace(shipping, '"deposit"', '"advance"')
    return project
