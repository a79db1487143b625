"""Watches: values that a key computes from its state, and that any process can follow.

    polls          the request of a node to a key, and its replies
    definition     a watch as generated code defines it, and the values of the type `Watch`
    presence       on the key's node: the presence of the subscribers on all nodes
    projections    on the key's node: the evaluation of a watch, and its recent changes
    rosters        on a subscriber's node: the presence of its own subscribers
    feeds          on a subscriber's node: the poll and the value that equal watches share
    subscriptions  the delivery of values to a mailbox
    streams        the values as serialized events, for a client or a Python thread
    client         subscriptions in a client
    allowance      the limits for the subscriptions of a token
    gateway        the operations for clients
    metrics        the figures of a scrape

Sharded services and entities each carry the polls as calls, in their own module `watches`.
docs/internals/sharding.md describes the design.
"""
