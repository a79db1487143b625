"""The analysis service: what tools ask about programs.

workspace     texts in, facts out; kept while texts change
faces         what other modules can see of a module
symbols       what names mean, as keys
words         the tokens of a text, by their places
meanings      from what the checker knows to symbols
name_table    the table of all names of a module
names         how it is made
descriptions  what is said of a symbol
documented    definitions of a module for its readers
members       what can stand behind a dot
hints         names that nothing uses
mailboxes     who sends a message, and who takes it
waiting       services that wait for one another
supervision   the tree of supervisors
"""
