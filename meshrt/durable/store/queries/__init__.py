"""The statements beyond the `Store` interface, by subject. They run on every database.

header          the package name, the clock and the claimed names
controls        the named integers that an operator sets for all members
state_table     counts and lists of states
message_table   selection, insertion, retry and removal of stored messages
message_counts  the counts of the messages that are due, have failed or are held
entity_removal  the deletion of entities that have no owner
run_index       the runs that a member executes
run_counts      the counts of the unfinished runs in a member's shards
run_expiry      the finished runs that a member deletes
run_lists       the runs that an operator selects
queue_pages     the next runs of a queue, in order
run_queues      the depth of the queues in which runs wait
schema_table    the recorded schemas of builds
row_pages       the pages of rows that the check of a build reads
view_hosts      the records of the view that each member writes
view_catalogue  the versions of views, and their creation, publication and removal

Every function that takes a store raises `StoreError`. Its caller decides the pace, and interprets
the serialized values. Keys and times are as in `meshrt.durable.store.interface`.
"""
