"""Benchmark of large entities."""
