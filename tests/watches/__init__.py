"""Watches in real programs, and under random faults."""
