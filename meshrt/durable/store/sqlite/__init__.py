"""The store on SQLite. This package is private to `meshrt.durable.store`.

database     transactions on a file, and the program of the child process
views        the SQL for the table and the relation of a view
view_indexes changes to the indexes of that table
store        the store, in this OS process or in a child process
transaction  a long transaction
inspection   the simulator's view of a store and its requests
"""
