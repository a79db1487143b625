"""The store of entities, leases and workflows. It has all of their SQL.

interface    the operations of a member, their records and the errors
shards       the shard of a key
shard_pages  paged reads of some shards
checksums    detection of damaged rows
schema       the tables and indexes
migration    the migration from the previous schema
statements   statements, their parameters and their untyped rows
view_tables  the SQL for the table of a view, and the interface of a database's own part
tables       the base class of the stores, with the operations that they share
queries      the statements of workflows, views, schema checks and repairs
bulk         long transactions, and the format of an export
sqlite       everything that is specific to SQLite
postgres     everything that is specific to PostgreSQL
distributed  everything that is specific to distributed SQL
opening      selection of the store by `MESH_STORE`
pace         the sizes of an operator's statements, and the pauses between them
pools        read-only pools for a program's own queries
caller_transaction  casts that an application stores in a transaction of its own
transfer     snapshots, export and import
conformance  the checks that every store must pass

docs/internals/entities.md describes the design.

Callers pass plain values and receive named rows. The store imports neither its callers nor the
cluster, and decodes no stored value.

To add a database, create a package with subclasses of `SqlStore`, `Dialect` and `Transaction`.
Select it in `opening`, `pools` and `transfer`, and add it to the conformance tests. If a statement
in `queries` must differ, give `SqlStore` an attribute for that part, like `CONTAINS`.

These waits have no bound of their own: the DNS lookup of the seed and the peers in `opening`, the
import of psycopg, and an SQLite statement in this OS process once it has the lock. SQLite's child
process waits for a request until the node closes its socket.
"""
