"""Database support for the standard library: building and running SQL statements.

database                       the interfaces of connections and pools
handle                         connection handles, transactions and savepoints
shared_session                 isolation of transactions on a shared connection
sqlite, postgres               the database drivers
pool, wait_queue               the connection pool and its queue of waiting processes
read_only                      pools that accept only queries
pool_transaction               transactions on a connection from the pool
step_results                   transactions that a step of a workflow commits once
execute                        execution of statements through a pool
rows                           result rows
row_decoding                   run-time support of `deriving(Row)`
timestamps                     the text forms of timestamps
parameters                     conversion of typed values to parameters
fragment                       parameterized SQL fragments
unquoted                       validation of aliases and of function and type names
expression, comparison, query  the query builder
dml                            INSERT, UPDATE and DELETE
ddl, partitions                CREATE, ALTER and DROP, and table partitions
changeset                      validation of input
constraint_errors              constraint violations as changeset errors
orm, preload                   statements built from column names, and preloading of associations
instrument, spans              the events of statements, and their tracing

Code that executes statements depends only on `database`, so it works with both drivers.
`tests/properties/test_sql_databases.py` compares random statements in both databases.

A *session* is one open database connection, and a *handle* is a program's revocable reference to
it. A process *borrows* or *checks out* a session from a pool.
"""
