"""Type-directed generation of JSON encoders and decoders.

A `Json` value is a `str` that contains one valid JSON value. It is canonical unless it was
converted from a String. Only the static type shows whether a string must be quoted, so the compiler
generates the codecs. `json { … }`, `Json.encode`, `encode_list` and `encode_map` compile to the
encoder of their static type, which is a dictionary parameter for a type parameter.
"""
