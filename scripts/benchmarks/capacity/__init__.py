"""The benchmark of the database's work for each operation."""
