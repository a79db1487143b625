"""The state machine of sharded services. It performs no I/O and reads no clock.

ownership     the shard of a key, and the owner of a shard in a view
agreement     the rounds in which the nodes agree on a view, and the shards that are open
entries       the operations on a key, and their order
slots         the entries and the snapshot that wait for a key
publications  the publications that a key would miss between two nodes
region        the rules for the keys of one service on one node
"""
