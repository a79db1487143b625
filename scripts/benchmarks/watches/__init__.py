"""The benchmark of watches: a shared board in Mesh, and in FastAPI with Redis."""
