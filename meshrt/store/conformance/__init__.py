"""The conformance checks of a store, which `meshc store check` and the tests run.

checking        the assertions
rows            sample rows
nodes           the members and connections of a check
scratch         the scratch space of the checks, and its form for SQLite
server_scratch  its form for a database server
suite           the list of all checks, and their execution

Each other module has the checks of one subject. A check is a function `check_NAME(nodes)` that
starts with an empty store. It expects only what `meshrt.store.interface` or a query promises.
"""
