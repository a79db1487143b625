"""The features that a test uses inside a run, such as invariants, stubs and `Entity.advance`."""
