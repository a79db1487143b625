"""The programs. Each defines `run(size)`, which returns the same string in both languages."""
