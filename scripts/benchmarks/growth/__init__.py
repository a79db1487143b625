"""Scalability benchmark for processes."""
