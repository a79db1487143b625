"""Python code that sends and receives messages.

async_actor  `send` and `receive` for async Python functions
trio         calls of such functions in the Trio task of a process
inbox        mailboxes that Python code reads
"""
