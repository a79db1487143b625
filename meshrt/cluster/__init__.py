"""Distribution: the program as a cluster node. These modules connect `wire` and `state` on Trio.

wire                        authenticated connections that carry messages over TLS
state                       the cluster's state machine, without I/O
api                         the implementation of `Node` and `Global`
driver                      the node, which carries out the effects of the state machine
remote_pid                  pids of processes on other nodes
sending, receiving          messages to and from remote processes
responsiveness              early detection of a hung peer
pending_requests            requests of local processes that wait for another node
groups                      publications and queries of process groups
group_events                events for the members of groups on other nodes
rpc_server                  spawns and calls on behalf of other nodes
placement                   rendezvous hashing of keys to nodes
bootstrap                   node configuration from environment variables
joining                     the wait of a starting node for its peers
static_peers                the list of nodes in `MESH_PEERS`
main_exit                   the warning about registrations that end with `main`
preload                     imports at start-up, so that a running node needs none
discovery, discovery_task   DNS discovery: its rules and its Trio task
handshake_errors            rejection reasons, mapped between the state machine and the
                            handshake
admin_client, admin_server  the admin protocol that `meshc` uses to query a node
client                      programs that call the cluster without joining it
client_server               the connections of such clients
client_window               flow control for the entity calls of a client
client_operations           the registry of the operations that clients can request
permissions                 the operations that a client's token grants
token_status                the expiry and the revocation of tokens
gateway                     the operations on services, names and groups
service_requests            requests to a global name, and casts with a confirmation
instrument                  the events to which the simulator listens
metrics                     the metrics of the cluster and its connections
spans                       the tracing of remote calls and casts
observe_queries             the admin queries of `meshc observe`
"""
