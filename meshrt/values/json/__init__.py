"""JSON encoding, parsing and decoding.

A Mesh value of type `Json` is a string in canonical form: no whitespace, members sorted by key,
and numbers as `numerals.canonical_numeral` writes them. Inside this package, a parsed document
consists of dict, list, str, int, Numeral, bool and None.

    encode            Mesh values to JSON
    part_encoders     the encoders of the items, entries and fields of a value
    parse             JSON to documents
    numerals          numbers that are kept as text
    strict_parser     the fallback parser, which reports exact errors
    canonical         documents to canonical JSON
    decode, decimals  documents to Mesh values
    datetimes         `DateTime` to and from JSON
    pointer           access to a part of a document
    parsed_documents  the cache of the documents that lookups use
    pretty            the pretty-printer
    validate          validation of text that becomes a `Json` value
    coercion          the run-time checks of implicit conversions to `Json`
"""
