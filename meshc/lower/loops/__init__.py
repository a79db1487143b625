"""Tail call elimination. Programs rely on it for bounded stack use, so it is always enabled.

tail_calls            self calls
mutual_recursion      functions that call each other
tail_modulo_cons      `x :: f(rest)`
parallel_assignment   assigns the next values of a loop's variables
stale_variables       releases the values of earlier iterations while a process waits
"""
