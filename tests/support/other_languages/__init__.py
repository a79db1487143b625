"""Runners for programs in the languages that the guide compares Mesh with.

* `programs`: runs all programs of one language in a batch, with the installed compiler or with one
  from conda-forge.
* `gleam`: stand-ins, with the same names and types, for the functions of Gleam's standard library
  that the guide uses. The real library comes from Gleam's package registry, which tests cannot rely
  on.
"""
