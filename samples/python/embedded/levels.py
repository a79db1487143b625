"""A call of a named service, and a subscription to a group."""

import meshc.importer
from meshrt.python import subscribe

depot = meshc.importer.install("depot")
depot.open_stock()  # A client calls `connect` instead.

with subscribe(depot.levels()) as levels:
    print(depot.Stock.named(depot.stock()).take(3, timeout=1000))
    depot.levels().publish(0)
    print(levels.get(5000), levels.get(5000))
