"""The Python caller of `called_from_python.mpl`, which is in the working directory."""

from importlib import import_module
from pathlib import Path

import meshc.importer

meshc.importer.install(Path.cwd(), "shop")
shop = import_module("shop")
Item, quote = shop.Item, shop.quote


def run(n: int) -> str:
    quotes = (quote([Item("tea", i), Item("pot", 900), Item("cup", 250)]) for i in range(n))
    return str(sum(q.cents + len(q.names) for q in quotes))
