"""The spans of requests. Import this module only while tracing is on.

A higher layer names the spans of its entity types with a function in `NAMERS`. If it stores a trace
context, it counts that as a hop, so that an endless loop does not stay in one trace.
"""

from meshrt.durable.entities.spans import MAX_HOPS, NAMERS, hops_of, next_hop

__all__ = ["MAX_HOPS", "NAMERS", "hops_of", "next_hop"]
