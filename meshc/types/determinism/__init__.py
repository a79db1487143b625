"""Checks after inference that keep the bodies of workflows deterministic.

possible_code     finds all code that a body may run
effects           describes the operations that a body must not use
top_level_values  checks the initializers of the top-level values that a body reads
bodies            reports non-deterministic bodies (E0082)
placement         reports `Workflow` functions that cannot work where they are called (E0083)
"""
