"""Lowering of types, services, supervisors, workflows, numeric loops and top-level `let`s."""
