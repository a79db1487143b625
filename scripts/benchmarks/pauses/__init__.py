"""Benchmark of pauses and memory."""
