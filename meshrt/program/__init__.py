"""The ways to run a compiled program.

startup     assembles the runtime that the program needs, and runs `main`
frames      the Mesh variables of a Python frame
debugger    breakpoints under pdb and debugpy
migrations  runs the migrations of the program's database
"""
