"""Mesh modules as Python packages: what Python code imports.

    pub fn total(order :: Order) -> Int         def total(order: Order) -> int

Functions and classes take and give Python's own values, and check what they get: they stand for
those of the modules that programs consist of, which take what they are given.

names          what things are called in Python
hints          Mesh types as type hints
conversions    values that cross, and the modules from which emitted code takes what it needs
definitions    functions, structs, variants, services and actors as Python source
modules        whole modules, and the package of a project
stubs          their `.pyi` files
"""
