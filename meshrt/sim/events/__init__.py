"""Observation of the runtime: the events of the trace, and the boundaries for faults."""
