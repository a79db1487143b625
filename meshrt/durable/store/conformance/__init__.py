"""The conformance checks of a store, which `meshc store check` and the tests run.

checking        the assertions
rows            sample rows
nodes           the members and connections of a check
members         checks of opening, members and claims
commits         checks of commits and their resolution
states          checks of states, tombstones and requests
messages        checks of casts and timers
holds           checks of the casts that have failed or are held
journals        checks of journals and run rows
pages           checks of the pages of large states
runs            checks of the queries of runs
repairs         checks of an operator's queries
schemas         checks of recorded schemas and pages of rows
views           checks of views
races           checks of isolation
scratch         the scratch space of the checks, and its form for SQLite
server_scratch  its form for a database server
suite           the list of all checks, and their execution

A check is a function `check_NAME(nodes)` that starts with an empty store. It expects only what
`meshrt.durable.store.interface` or a query promises.
"""
