"""The check of a build against the schemas and the data in a store.

    tasks       operations of many statements, which run one statement at a time
    records     the table of the recorded schemas
    facts       the structs and variants in a serialized term
    search      the search for evidence in the stored rows
    unrecorded  the check of data that no record describes
    check       the check, which only reads
    start_up    the step of the admission, which refuses or records the build

docs/internals/schemas.md describes the design.
"""
