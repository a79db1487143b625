"""Run-time checks in generated code.

bounds     indexing with bounds-check elimination
overflow   overflow checks that can be left out or weakened
"""
