"""Checks after inference that keep the bodies of workflows and views deterministic.

possible_code     finds all code that a body may run
effects           describes the operations that a body must not use
top_level_values  checks the initializers of the top-level values that a body reads
bodies            reports non-deterministic bodies (E0082)
placement         reports `Workflow` functions that cannot work where they are called (E0083)
step_keys         reports nested steps that have limits or read their idempotency keys (E0088)
code_digest       hashes all code that some functions may run
outline           describes the operations of a workflow, for the comparison of its versions
column_digest     hashes the code that can affect one column of a view
views             reports non-deterministic views (E0087), and computes the digests of views
key_inits         finds the sharded services whose `init` is deterministic and has no effects

The checks run only for a module without errors. They read other modules through `Modules`, so the
build cache and the workspace repeat them after an edit there. `Interface.uses_workflows` keeps them
away from modules without workflows.
"""
