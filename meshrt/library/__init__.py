"""The declarations of the standard library, which the compiler reads. `meshrt.std` implements it.

functions        the `@mesh` decorator and the registry of functions
determinism      the functions that the body of a workflow may call
key_functions    the functions that act on the current key or entity
portable_stdlib  the functions that may run in a worker of `Job.async`
releasing        the functions before which a key releases its held effects
run_options      the limits of the options of `Workflow` functions
types            the table of built-in types
"""
