"""Type environments: declarations, traits and impls, name references and local scopes."""
