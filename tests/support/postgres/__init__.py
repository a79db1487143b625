"""PostgreSQL support for tests.

* `programs`: locates the server binaries, or installs them from conda-forge inside the project.
* `server`: runs one server that all processes of a test run share, and stops it afterwards.
* `databases`: creates a separate database for each test.
* `psql`: queries a database independently of the program under test.
* `pooler`: runs PgBouncer in front of the server.
* `gate`: a TCP proxy that simulates server outages and silent networks.
* `replication`: runs a primary with a synchronous replica, and fails over to it.

Set `MESH_TEST_DATABASE_URL=postgres://…` to use an existing server. The user needs permission to
create databases.
"""
