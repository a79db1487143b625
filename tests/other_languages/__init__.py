"""Runs programs in the languages that the guide compares Mesh with.

* `programs`: all programs of one language at once, by what the machine has or conda-forge's
  compilers.
* `gleam`: the part of Gleam's library that the guide uses. Gleam gets its library from a registry
  of its own, which tests cannot count on; here are functions of the same names and types.
"""
