"""Functions that are Python code: `@python("…") fn …`.

`names` finds what the names in their texts mean, `conversions` how values of a type cross, `calls`
puts the functions together.
"""
