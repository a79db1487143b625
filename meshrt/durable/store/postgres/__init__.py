"""The store on PostgreSQL. This package is private to `meshrt.durable.store`.

connection   statements with binary parameters
views        the SQL for the table and the relation of a view
view_indexes changes to the indexes of that table
store        the store
watchdog     the detection of a frozen server
transaction  a long transaction
"""
