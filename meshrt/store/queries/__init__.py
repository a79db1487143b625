"""The statements beyond the `Store` interface, by subject. They run on every database.

header          the package name, the clock and the claimed names
states          counts and lists of states
messages        selection, insertion, retry and removal of stored messages
deletion        the deletion of entities that have no owner
runs            the runs that a member executes or counts
run_lists       the runs that an operator selects
schemas         the recorded schemas of builds
search          the pages of rows that the check of a build reads
view_hosts      the records of the view that each member writes
view_catalogue  the versions of views, and their creation, publication and removal

Every function that takes a store raises `StoreError`. Its caller decides the pace, and interprets
the serialized values. Keys and times are as in `meshrt.store.interface`.
"""
