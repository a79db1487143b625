"""Extraction of schemas (`meshrt.durable.schema`), for generated code and for `meshc compat`.

types         type expressions, and the structs and sum types that they reach
definitions   entities, services, workflows, steps, and typed names, groups and signals

A module with an entity, a workflow, a step or a signal starts with `define_schema(__name__, TEXT)`.
`TEXT` is JSON that describes these definitions and every struct and sum type that they reach, in
any module.
"""
