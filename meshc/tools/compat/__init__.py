"""Compatibility checks between two builds of a program, for rolling upgrades (`meshc compat`).

contract     the parts of a build on which other nodes and stored data depend
comparison   the differences between two contracts, and their classes
"""
