"""Declarations of Python code, `@python("…") fn …` and `@python("…") type …`: what may stand in
them.

`expressions` reads their texts, `crossing` knows which types have values on both sides,
`declarations` holds the rules.
"""
