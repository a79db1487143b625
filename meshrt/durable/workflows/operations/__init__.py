"""The operations of programs and clients on runs and schedules.

api                  the implementation of the `Workflow` module
gateway              requests to runs from the clients of a cluster, through a node
listing              the lists and counts of runs that programs request
streams              the implementation of `Workflow.emit` and `Workflow.read`
schedule_api         the functions for the schedules that programs create
transactional_start  the start of a run in the transaction of a Python caller
transaction_steps    `Workflow.transaction`
"""
