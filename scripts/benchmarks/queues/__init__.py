"""The benchmark of job queues."""
