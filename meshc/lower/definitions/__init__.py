"""Lowering of type, service and supervisor definitions."""
