"""The store of entities and leases. docs/internals/entity-store.md describes the design.

interface            the operations, records and errors
schema               the tables and indexes, and their migrations
tables               the operations that are the same in both databases
sqlite_database      transactions on an SQLite file, and the program of the child process
sqlite               the SQLite store, in this OS process or in a child process
postgres_connection  statements with binary parameters on a PostgreSQL connection
postgres             the PostgreSQL store
view_tables          the SQL for the table and the relation of a view
view_hosts           the records of the view that each member writes
view_catalogue       the versions of views, and their creation, publication and removal
opening              selection of the store by `MESH_STORE`
"""
