"""Benchmark of messaging between two nodes."""
