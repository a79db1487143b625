"""The rules of entities, without I/O. The caller passes in the time and the store's results.

host            combines the client, the owner and the inbox of one member
caller          routing, retries and timeouts of calls
window          flow control for large requests
owner           the shards of a member, and the order of the turns of their entities
activation      the record of an entity in memory
cache           passivation, and the queue of the rows to load
page_reads      the reading of the pages of large states
turn            one run of a handler, and its effects
view            the row that an entity derives from its state
rewrites        the turns that fill a view, and their pace
long_polls      the requests that are parked until a guard is true
row_changes     a turn's changes to the journal, the run row and retained requests
batch           the contents of a commit
bisection       the search for the entities that make a commit fail
inbox, scanner  delivery of stored casts and timers, and the search for them
holds           the casts that wait behind one that has failed
quarantine      isolation of poison messages
replies         deduplication of retries
known_ids       the filter that saves the read for a new `id:`
client_floors   the acknowledgements of clients
request_digest  comparison of requests with the same `id:`
membership      the view of the members, and failure detection
standing        whether the jobs of a member that cannot commit may continue
placement       the node of a shard
handover        the pace at which the shards of large entities move
leases          the rules that let one process at a time hold a name
protocol        the messages between members
failure_log     the rate limit of the log lines about single entities
instrument      the events to which tracing and the simulator listen
settings        the limits and timeouts of a member
"""
