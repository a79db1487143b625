"""The persistent collections and their internals.

Versions of a list or a map share mutable buffers. Only modules that set `__mesh_preemptible__`
may be preempted, so moving a function between modules can change where a process is interrupted.

    list, map, set, queue, range   the collection types
    iter                           iterators
    list_overlay                   the buffer that makes updates of a shared list cheap
    list_versions                  old versions of a list whose buffer has moved on
    persistent_dict                the immutable dict under Map and Set
    dict_versions, undo_log        the sharing of one dict between versions and threads
    claimed_tables                 in-place updates of the maps and sets of a service
    custom_keys                    keys with a user-defined Hash or Eq
    unboxed                        operations on Python lists and dicts that replace Mesh
                                   collections
    sorting, sort_keys             sorting
    chunked                        bulk operations in chunks, so that they can be preempted

A *persistent* collection is one whose old versions stay valid after an update. A process that was
preempted during an update would make other processes copy the collection, so `list`, `map`,
`persistent_dict`, `dict_versions` and `undo_log` are not preemptible. Their functions that call the
program's code are marked individually (`meshrt.values.preemption_marks`).

Every collection stays correct if another thread, a signal handler or a finalizer uses it between
any two bytecodes. The compiler and the runtime therefore do not track which values reach a thread.
No operation blocks, so none can deadlock. `list`, `list_versions` and `dict_versions` have the
rules, which rely on the GIL to make single operations on lists, dicts and slots atomic. Reads need
no synchronization, and neither do the optimizer's in-place updates, whose value has one owner.
`tests/unit/values/test_threads.py` switches threads at each bytecode, and
`tests/stress/test_shared_collections.py` lets the interpreter switch them.

`List.adopt(items)` and `Map(entries)` take ownership of a Python list or dict. Generated loops
iterate directly over lists, sets and ranges, and over `pairs()` or `items()` of a map.
"""
