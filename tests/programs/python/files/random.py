"""A module that must not shadow the standard library's `random` for other code."""

raise AssertionError
