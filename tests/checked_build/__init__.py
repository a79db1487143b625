"""The checked build, which compares the compiler's predictions with the values at run time.

lowering    adds the assertions to generated code
assertions  checks the values at run time
launcher    selects the build, in this OS process or for a `meshc` command

`python -m tests.checked_build` replaces `meshc` for the commands `run`, `build` and `test`. The
launcher registers the build in `meshc.optimize.pipeline.CHECKED_BUILDS`, and adds its name to the
disabled passes, so the caches keep the builds apart. Other builds contain no trace of the
assertions.
"""
