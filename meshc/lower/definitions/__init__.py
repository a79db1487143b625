"""Lowering of types, services, supervisors, workflows and top-level `let`s."""
