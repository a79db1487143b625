"""Cluster formation: the configuration of a node, and the discovery of its peers.

bootstrap                  node configuration from environment variables
static_peers               the list of nodes in `MESH_PEERS`
discovery, discovery_task  DNS discovery: its rules and its Trio task
isolation                  the reasons why a node without peers may not be alone
handshake_errors           rejection reasons, mapped between the state machine and the handshake
"""
