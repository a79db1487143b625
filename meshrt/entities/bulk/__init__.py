"""The operations of `meshc store`, which read or write a whole store in one transaction.

contents       the tables and columns that hold data, and those that are derived
export_format  the lines of an export
transaction    the interface of a long transaction
sqlite         a long transaction on an SQLite file
postgres       a long transaction on a PostgreSQL database
watchdog       the detection of a frozen PostgreSQL server
views          the rows of complete views, and their withdrawal
transfer       export and import
verification   the check of every row against the loaded build

Unlike the operations of a node, these block, and their memory does not grow with the store.
"""
