"""The SQLite driver, on Python's `sqlite3` module.

statement_scanner  splitting of statements and rewriting of placeholders
numbers            exact storage of numeric parameters
database           statements and their results, without processes
session            a database that processes share
"""
