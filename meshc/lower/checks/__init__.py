"""Run-time checks in generated code.

bounds     indexing with bounds-check elimination
overflow   elimination and weakening of overflow checks
"""
