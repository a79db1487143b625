"""Python code that uses the services, names, groups and streams of a program or a cluster.

connection     the program as a client of a cluster
client         services as Python classes
name_handle    typed names
group_handle   typed groups
subscriptions  the messages of a group
stream_handle  typed streams of workflows
"""
