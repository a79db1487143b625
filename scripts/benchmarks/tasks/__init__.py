"""Benchmark of parallel maps on two workers."""
