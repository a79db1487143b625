"""A PostgreSQL server for tests.

* `programs`: where its programs are; if nowhere, conda-forge's are installed below the project.
* `server`: a process that runs one server for all processes of a test run, and ends with them.
* `databases`: a database of its own for each test.
* `psql`: asks a database beside the program that is tested.
* `pooler`: a PgBouncer before the server.
* `gate`: for tests in which the server goes away.

`MESH_TEST_DATABASE_URL=postgres://…` names a server to be used instead; the user has to be allowed
to create databases.
"""
