"""The store on distributed SQL. This package is private to `meshrt.durable.store`.

schema          the tables, with indexes that spread their writes
statements      lists of values, conditions that abort a transaction, and the store's clock
errors          the errors that the store handles itself
connection      serializable statements, which are repeated after a conflict
commits         the statements of a commit
expiry          the search for expired requests and old tombstones
views           the tables and the relations of views
view_indexes    changes to their indexes on CockroachDB
schema_changes  DDL in the background
store           the store
transaction     snapshots, and imports in batches
"""
