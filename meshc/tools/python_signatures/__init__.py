"""What Python says of the functions that a program declares.

To import a package runs its code, so another process does that (`inspecting`), when it is asked
for: `checking` compares the declarations of a program with what it finds, `proposing` writes a
declaration to start from.
"""
