"""Durable state. Each package imports only from those that are listed before it.

schema      the schemas of builds, and their comparison
store       the store in SQLite or PostgreSQL, with all SQL of entities and workflows
entities    services that are addressed by key and keep their state in the store
workflows   functions that continue after a crash
continuity  clustered work
sharded_builds the checks of a build's sharded services against its peers and the store
"""
