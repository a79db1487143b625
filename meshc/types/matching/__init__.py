"""Pattern match compilation and exhaustiveness checking."""
