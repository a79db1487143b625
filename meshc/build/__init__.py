"""The build driver: compiles the files of a project to a runnable program.

pipeline       runs all compiler stages
program        the compiled program
cache          caches programs between runs
module_cache   reuses modules between the test programs of one project
artifact       writes a program to files

Importing this package loads none of these modules. A warm start needs only `program` and `cache`.
"""
