"""Utilities for building, querying and rewriting Python ASTs, and for allocating names."""
