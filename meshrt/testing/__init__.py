"""Support for the standard library's `Test` module.

diff       structural differences between two values
shrinking  choice sequences and shrinking for property tests
snapshots  snapshot storage
"""
