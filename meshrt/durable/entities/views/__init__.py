"""The views of a member's entity types. docs/internals/views.md describes the design.

hosting   the admission step, which is all that a store without views needs
keeper    the creation, withdrawal, publication and removal of views
fill      the search for the stale rows of a view, and the count for its progress
indexes   the upkeep of the indexes of a view's table
"""
