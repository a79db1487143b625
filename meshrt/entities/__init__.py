"""Durable entities: services that are addressed by key and keep their state in a store.

docs/internals/entities.md describes the design.
"""
