"""The gateway: the part of a node that serves clients.

server        the connections of clients
budget        the memory budget of a token or a client
window        flow control for the entity calls of a budget
operations    the registry of the operations that clients can request
services      the operations on services, names and groups
permissions   the operations that a client's token grants
token_status  the expiry and the revocation of tokens
"""
