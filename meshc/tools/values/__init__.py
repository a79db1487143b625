"""Mesh values as the input and the output of commands.

json_values   converts JSON to a value of a given type
json_results  converts a value to JSON
term_text     formats a serialized value without its type
signal_types  finds the types of a project's signals
"""
