"""The output of the commands that query a node or act on a store.

text      JSON, tables and error lines
reports   the results and errors of actions on a store, as JSON objects and as text
terminal  confirmation, progress and interruption
running   the execution of an action, which prints its report or its error
"""
