"""The pytest plugin: runs `*.test.mpl` files, and provides processes and nodes to Python tests.

hooks        the pytest hooks; loads nothing else unless there are Mesh test files
collection   test files and their tests as pytest items
cluster      the `mesh_cluster` fixture
node_main    the entry point of a test cluster's node
"""
