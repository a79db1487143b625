"""Lowering rules for expressions, with one module per topic."""
