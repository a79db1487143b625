"""Implementations of the `meshc` commands.

Each command has a module of the same name, and its options are in `meshc.cli.options`. A module
named `COMMAND_PART` implements one part of a command, such as `doc_html` for `meshc doc --html`.
`meshc publish` is in `meshc.tools.packages.registry`.
"""
