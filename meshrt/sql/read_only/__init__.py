"""Read-only connection pools, for a database that another part of the program writes.

statements       the statements that such a pool accepts
session          the restrictions and the deadline of a connection
pool             the pool, which repeats queries that fail for a transient reason
sqlite           connections to a SQLite file, or to copies of an in-memory database
postgres         connections to a primary PostgreSQL server
"""
