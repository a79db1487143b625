"""Checks for `@python("…") fn …` and `@python("…") type …` declarations.

declarations   the rules for declarations
expressions    parses their Python expressions
marshalling    the types that can be converted to and from Python
"""
