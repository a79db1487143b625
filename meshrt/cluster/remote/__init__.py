"""Communication between the processes of different nodes.

host                the interface of the node for these modules
remote_pid          pids of processes on other nodes
sending, receiving  messages to and from remote processes
responsiveness      early detection of a hung peer
pending_requests    requests of local processes that wait for another node
rpc_server          spawns and calls on behalf of other nodes
failures            the replies to failed calls
service_requests    requests to a global name, and casts with a confirmation
groups              publications and queries of process groups
group_events        events for the members of groups on other nodes
sharding_interface  the events of the node for sharded services
instrument          the events to which the simulator listens
spans               the tracing of remote calls and casts
"""
