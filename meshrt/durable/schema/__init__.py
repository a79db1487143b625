"""The schemas of builds and their comparison. This package performs no I/O.

registry     the schemas that the modules of the running program define
source_names the names of entity types, handlers and workflows in messages
model        a schema as plain data
json_form    the conversion of that data to and from JSON, which the admin tools also use
evidence     descriptions of the stored data that a change endangers
difference   one difference between two schemas
defaults     the comparison and the display of default values
renames      the heuristics that recognize a renamed definition
report       collects differences, and the uses of each type
moves        the heuristic that recognizes a field that was moved to another struct
declarations compares the structs and sum types
sharded_services compares the types that the keys of a sharded service take along
views        compares the views of an entity type
comparison   compares two schemas
key_fields   the fields that the keys of a sharded service would lose in another build
call_schema  the part of a schema on which a client's call depends
record       a schema that a store has recorded
versions     the versions of a workflow's body, and the history of its patches
carriers     the types to which a build may have passed unknown fields
history      compares a build with all schemas that a store has recorded
"""
