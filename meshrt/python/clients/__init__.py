"""Python code that uses the services, names, groups, watches and streams of a program.

connection     the program as a client of a cluster
client         services as Python classes
name_handle    typed names
group_handle   typed groups
subscriptions  the messages of a group
watch_handle   the watches of keys
stream_handle  typed streams of workflows
"""
