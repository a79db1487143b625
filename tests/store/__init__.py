"""Tests of `meshc store`, and the long acceptance run `./scripts/check store`.

* `fleet.mpl`: the program of the acceptance run.
* `seeding`: fills a store for it with any number of entities and runs.
* `stores`: runs the commands and SQL statements on a store.
"""
