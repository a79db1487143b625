"""The simulator process and its workers, which search for a failing seed and shrink it."""
