"""Compilation of pattern matching to Python conditions and bindings."""
