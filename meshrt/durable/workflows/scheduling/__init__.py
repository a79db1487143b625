"""The scheduling of runs on a node.

dispatcher  the choice of the runs that this node executes
roles       the steps that this node may run
"""
