"""Conversion of values between Mesh and Python.

convert, marshalling  conversion of simple values, and of nested values and records
timeouts              timeouts in milliseconds or as a `timedelta`
pid_handle            thread-safe pids for Python code
classes               structs and variants as Python classes
record_code           the generated functions that create records
immutability          read-only fields of structs and variants
pydantic_schema       pydantic integration
bound_classes         structs that are bound to Python classes
class_fields          reflection on dataclasses, pydantic models and `TypedDict`s
snapshots             detection of Python's changes to the fields of a record
lost_fields           detection of the unknown fields that a copy in Python loses
"""
