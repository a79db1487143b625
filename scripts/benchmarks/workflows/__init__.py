"""Benchmark of durable workflows."""
