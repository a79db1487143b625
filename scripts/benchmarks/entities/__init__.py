"""Benchmark of durable entities."""
