"""Fault injection, at random or as a test requests it."""
