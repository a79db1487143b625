"""A large file, gone through by programs in Mesh and in Python."""
