"""The SQLite driver, on Python's `sqlite3` module.

statement_scanner  splitting of statements and rewriting of placeholders
operands           the operands of comparisons
writes             the target and the values of an INSERT or UPDATE
schema             the declared types of columns
numbers            exact storage of numeric parameters
parameter_types    the types of String parameters in comparisons
scope              the views and triggers of a statement
column_search      repeated searches for a value in a column
time_columns       the form of the timestamps in each column
time_editor        the timestamps among the operands of a statement
stored_times       their conversion to the form of their column
time_order         their sorting and grouping
nested_json        the JSON values that pass through such a sort
time_rules         the comparisons that cannot be rewritten
instants           their comparison
binding            the values to bind for parameters
database           statements and their results, without processes
session            a database that processes share
"""
