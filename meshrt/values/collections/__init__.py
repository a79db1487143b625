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
"""
