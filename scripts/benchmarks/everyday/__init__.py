"""Everyday programs in Mesh and Python, written for clarity rather than speed."""
