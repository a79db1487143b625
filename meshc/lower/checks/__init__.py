"""Run-time checks in generated code.

bounds         indexing with bounds-check elimination
overflow       overflow checks as statements
overflow_cse   common-subexpression elimination of checked arithmetic
"""
