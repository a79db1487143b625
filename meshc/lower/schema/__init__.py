"""Extraction of schemas (`meshrt.durable.schema`), for generated code and for `meshc compat`.

types         type expressions, and the structs and sum types that they reach
definitions   entities, services, workflows, steps, and typed names, groups and signals
"""
