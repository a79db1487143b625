"""Calls from Python to Mesh.

embedding      the scheduler inside a Python program
inbound_calls  calls of Mesh functions that need a process
cluster_calls  calls that a client makes without a process
"""
