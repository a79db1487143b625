"""Python code in the steps of workflows.

context            the step for which Python code runs
databases          the connections of psycopg, SQLAlchemy, Django and `sqlite3`
transaction_steps  transactions that a step commits once
"""
