"""The build driver: compiles the files of a project to a runnable program.

pipeline       runs all compiler stages
program        the compiled program
cache          caches programs between runs
incremental    compiles only the modules that an edit affects
parallel       divides the modules of a large build among forks
dependencies   records the facts that a pass reads about the rest of the program
earlier_modules answers queries about the modules that are checked before a module
fingerprints   hashes the compiler's data by its structure
summaries      serializes modules without their function bodies
module_store   caches modules between runs
module_cache   keeps the modules of a REPL session
artifact       writes a program to files

Importing this package loads none of these modules. A warm start needs only `program` and `cache`.
"""
