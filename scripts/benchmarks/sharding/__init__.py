"""Benchmark of sharded services."""
