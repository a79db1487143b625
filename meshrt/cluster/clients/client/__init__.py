"""The client's end of a connection to a gateway.

    current        the client of this program, and the wait of a caller for a reply
    requests       the open requests of a client, without I/O
    trace_context  the span of a caller
    target         the addresses and the cookie, and the explanation of a failed connection
    driver         the connection and the timers, on Trio
    program        the client of a Mesh program
    background     the thread that runs the driver of a Python program
    pids           the pids of the cluster in a client, and requests to services
    groups         subscriptions and publications through the gateway
    isolation      the detection of a program that has forgotten to connect
    event_buffer   the unread messages of a subscription

`meshrt.cluster.clients.gateway` is the other end.
"""
