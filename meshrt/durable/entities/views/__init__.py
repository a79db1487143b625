"""The views of a member's entity types. docs/internals/entities.md describes the design.

hosting   the admission step, which is all that a store without views needs
keeper    the creation, withdrawal, publication and removal of views
versions  the choice of the version that can be read, and of those that are obsolete
fill      the search for the stale rows of a view
census    the count of the rows that a version has not written
indexes   the upkeep of the indexes of a view's table
"""
