"""Random sequences of schema changes, for `test_schema_changes.py`.

program    a program as plain data
changes    random programs, and random changes of them
model      the values that a build must read
code       the source of a build, and the model of each of its handlers
machine    compiles and runs builds on one store
advice     applies the advice of a refusal to a program
sequence   plays one sequence, and checks the properties
"""
