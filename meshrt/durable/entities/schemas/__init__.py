"""The check of a build against the schemas and the data in a store.

    tasks       operations of many statements, which run one statement at a time
    records     the table of the recorded schemas
    facts       the structs and variants in a serialized term
    search      the search for evidence in the stored rows
    unhosted    the data of types that the build does not host
    check       the check, which only reads
    code_check  the checks of code and the sources that higher layers add
    refusal     the message for a refused build
    start_up    refuses or records the build
    step        the step of the admission
    migration   the check before a migration of the store

docs/internals/entities.md describes the design.
"""
