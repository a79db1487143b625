"""Lowering of foreign functions: `@python("…") fn …`.

names         resolves the Python names in a declaration
descriptors   describes types to the conversions of the runtime
conversions   converts values between Mesh and Python
calls         assembles the function body
messages      attaches types to the messages for Python actors
"""
