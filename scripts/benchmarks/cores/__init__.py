"""Multicore benchmark."""
