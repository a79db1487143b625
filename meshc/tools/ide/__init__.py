"""Incremental queries over a workspace, for the language server and other tools.

workspace          the entry point; caches results while files change
module_interface   a fingerprint of a module's exports, for early cut-off
symbols            symbols and their occurrences
token_index        token lookup by offset
symbol_resolver    maps the type checker's references to symbols
name_table         the position and meaning of every name in a module
entity_views       the relations and indexes of views
decorators         the options of `@workflow`, `@step`, `@sharded` and `@python`
stored_names       the edits that keep a stored name in a rename
symbol_info        the signature and documentation of a symbol
doc_items          the documented definitions of a module
members            the names that can follow a dot
unused_names       the unused-name lint
message_flow       matches each `send` with the `receive` that handles it
call_deadlocks     detects cycles of synchronous service calls
supervision        the supervision tree
"""
