"""Tail calls as loops. Programs rely on this for their stack, so it is not an optimization.

tail_calls            self calls
mutual_recursion      functions that call each other
tail_modulo_cons      `x :: f(rest)`
parallel_assignment   assigns the next values of a loop's variables
"""
