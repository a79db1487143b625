"""The metrics and the traces of workflows.

census   the count of the unfinished runs in this node's shards
metrics  the metrics that are read at a scrape
spans    the spans of runs, steps and waits
"""
