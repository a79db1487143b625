"""Language server features, one module per kind of request.

diagnostics          published diagnostics
hover                the type and documentation of a name
navigation           definitions, references, highlights and workspace symbols
renaming             renames a symbol in all files
completion           completion
auto_import          the position of an added import
signature_help       the signature of the function being called
outline              document symbols and folding ranges
semantic_tokens      semantic highlighting
formatting           document formatting
on_type_formatting   indents an `end` or `else` as the user types it
inlay_hints          inferred types
code_lens            the senders and receivers of messages
"""
