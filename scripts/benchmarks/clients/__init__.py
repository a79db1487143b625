"""Benchmark of calls from a Python client."""
