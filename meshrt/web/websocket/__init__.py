"""WebSocket (RFC 6455), version 13, without extensions.

frames          encoding and parsing of frames, without I/O
origins         checks of the Origin header
options         the options of servers, routes and clients
handshake       the HTTP upgrade handshake
backpressure    backpressure for sends to a slow peer
connection_ids  the Int identifiers of connections
rooms           broadcast groups, across nodes
shutdown        graceful shutdown
connection      a client connection and the process that runs its callbacks
owned           a client connection that is a pid, and has an owner instead of callbacks
route           the upgrade of an HTTP server's connection
server          the listener
spans           the tracing of received messages
client          connections to other servers
installation    the error for a client without its optional package
polled          the connections of `WsClient`, which queue their messages
polled_options  the options of `WsClient`
"""
