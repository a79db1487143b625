"""The wire protocol: authenticated connections that carry messages over TLS.

names               node names
messages            the message types
statuses            the statuses of replies to entity requests and to clients
codec               serialization of messages
type_versions       the comparison of a type between a client and a node
framing, outbox     frames, and the queue of outgoing messages
handshake, cookies  authentication
tokens              the tokens that clients use in place of the cookie
reauthentication    proofs of a new cookie on an open connection
cookie_watcher      the periodic check of the cookie files
self_signed         the ephemeral self-signed certificate
ca_certificates     CA-signed certificates for mutual TLS
connection          the interface of a connection
tls, transport      its implementation on Trio
admission           fair limits on unauthenticated connections
dialling            connecting and accepting
peer_log            the rate-limited log of misbehaving peers
"""
