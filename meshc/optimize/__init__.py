"""Passes over the emitted functions of a whole module, each of which saves calls or lists. In their
order:

fusion          two loops that hand a list on become one; `silence` says where nobody can tell
                (then come `meshc.optimize.ownership` and `meshc.optimize.unboxing`)
direct_items    an item of a list is asked for without a call; in a loop, of its buffer
                (`indexed_lists`)
buffers         so are all of them, and the rest behind the first
long_texts      the lines and words of a text are cut off as a loop needs them
unfolding       comprehensions become statements, for CPython 3.11; `repetition` says which code
                runs often
floods          a loop adds to a mailbox without a call
"""
