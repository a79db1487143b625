"""The optimizer: whole-module passes over the generated Python AST.

The passes run in this order:

loop_fusion             fuses a loop that builds a list with the loop that consumes it
ownership               updates uniquely owned values in place
unboxing                replaces persistent collections with native ones
inline_indexing         inlines `List.head` and `List.get`
unwrap_results          returns `Ok` and `Some` payloads without the wrapper
slice_iteration         iterates over a slice of a list's buffer
lazy_split              makes `split`, `lines` and `words` lazy in a loop
inline_comprehensions   turns comprehensions into statements, for CPython 3.11
inline_send             inlines the mailbox append of `send` in loops
copy_propagation        coalesces variables that only copy a value

The passes use these modules:

purity                  purity analysis
hot_code                a static estimate of which code runs often
buffer_hoisting         hoists a list's buffer and bounds out of a loop
"""
