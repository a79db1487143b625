"""The loading of a compiled program.

loader          makes the program importable
module_aliases  the names by which Python code imports its modules
lazy_globals    evaluates top-level `let`s and imports Python packages on first use
source_snapshot keeps the Python sources of a program under `--watch`
"""
