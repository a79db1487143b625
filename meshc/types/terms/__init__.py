"""Type representation: terms, schemes, unification and printing."""
