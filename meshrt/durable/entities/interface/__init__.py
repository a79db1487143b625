"""The interface of entities for the layers that build on them: workflows and continuity.

Those layers import nothing else from `meshrt.durable.entities`, which an import contract enforces.
They see the driver and a turn only as protocols, so mypy rejects the use of any other attribute.
The real objects satisfy the protocols, and no adapter slows down a call.

The interface has several modules only because a program should not load the parts that it does not
use. The last four extend the tools of entities to the rows and requests of a higher layer.

    turns         the operations of a handler. This is the only module that `rules` may import.
    runtime       entity types, calls, queries and the state of this member
    leases        jobs that run only while this member is in the store
    admin         an operator's access to stored messages
    verification  the checks of `meshc store verify`
    schemas       the check of a build against the store
    tracing       the spans of requests

When a higher layer needs more, add a member to a protocol and implement it in entities.
"""
