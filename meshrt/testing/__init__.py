"""Support for the standard library's `Test` module, and for the tests of the compiler.

assertions  the run-time assertions of the checked build
diff        structural differences between two values
shrinking   choice sequences and shrinking for property tests
snapshots   snapshot storage
"""
