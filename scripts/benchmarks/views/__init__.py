"""Benchmark of the views of entities."""
