"""Calls of functions and of a service, and a Mesh error."""

import meshc.importer
from meshrt.python import MeshError

meshc.importer.install("shop")

from shop import Item, Several, Till, parse, total  # noqa: E402

order = Several([Item("tea", 4), Item("cake", 3)])
till = Till.start(100)
print(till.add_coins(total(order)))

try:
    parse("x")
except MeshError as failure:
    print(failure.error)
