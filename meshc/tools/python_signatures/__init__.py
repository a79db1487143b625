"""Checks and generates `@python` declarations from Python's signatures and annotations.

Importing a package runs its code, so a subprocess inspects packages, and only on request.

checking           turns a program's declarations into queries, and the findings into diagnostics
inspector_client   the client of the subprocess, and its cache
queries            the records that the two processes exchange

These modules run in the subprocess:

inspector          its entry point
names              resolves dotted names, and the names in string annotations
annotations        the normal form of annotations, fields and signatures
comparison         compares a Mesh type with an annotation
expressions        finds the annotations that apply to a declaration
generate           generates declarations
"""
