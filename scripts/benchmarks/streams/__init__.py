"""Benchmark of the streams of workflows."""
