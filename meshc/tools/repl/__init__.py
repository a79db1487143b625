"""The REPL, `meshc repl`: compiles and runs one input at a time.

input_parsing   decides whether an input is complete, and splits it into statements
session         tracks the defined names, and compiles each input as a module
documentation   documentation of names
completion      tab completion
input           reads input from a terminal or a pipe
shell           the read-eval-print loop
commands        commands that begin with a colon
"""
