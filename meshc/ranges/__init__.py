"""Range analysis: an interval for each Int expression, used to omit overflow checks.

analysis           the entry point; iterates over a module to a fixed point
interpreter        the abstract interpreter for one body of code
stdlib_summaries   summaries of standard library functions
trip_counts        bounds a loop's trip count by the list that it builds
equations          the equations between parameters and results
domain             abstract values
intervals          interval arithmetic
"""
