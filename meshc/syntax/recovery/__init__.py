"""What is wrong with a text that does not parse, in the words of its author.

recovery       reads the file again with more care; `expectations` tells what was expected
repairs        small changes that let an item match, so that little of it is lost
consequences   what later passes report because of a syntax error
hints, misnomers, misspellings   what was probably meant
"""
