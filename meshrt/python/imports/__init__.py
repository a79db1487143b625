"""The import of the Python code that a Mesh program calls.

name_lookup      resolution of dotted Python names
module_path      import of a project's own Python modules
project_package  the package of the running program, for the code that it calls
decimal_context  the `decimal` context that an import configures
"""
