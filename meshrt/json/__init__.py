"""JSON encoding, parsing and decoding.

A Mesh value of type `Json` is a string in canonical form: no whitespace, members sorted by key,
and numbers as `encode.json_float` writes them. Inside this package, a parsed document consists
of dict, list, str, int, float, bool and None.

    encode            Mesh values to JSON
    parse             JSON to documents
    strict_parser     the fallback parser, which reports exact errors
    canonical         documents to canonical JSON
    decode, decimals  documents to Mesh values
    pointer           access to a part of a document
    pretty            the pretty-printer
"""
