"""`meshc repl`: inputs that are compiled and run one after the other.

text            which inputs are complete, and what they consist of
session         the names that a session knows, and inputs as modules of a program
documentation   what is said of names
completion      what a word that is being typed could become
lines           where inputs come from: a terminal, or a pipe
shell           reads, runs, and shows
commands        inputs that begin with a colon
"""
