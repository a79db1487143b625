"""Checks and generates `@python` declarations from the signatures of Python functions.

Importing a package runs its code, so a subprocess inspects packages, and only on request.

inspector          the subprocess
inspector_client   the client of the subprocess
checking           compares a program's declarations with the signatures
generate           generates a declaration
"""
