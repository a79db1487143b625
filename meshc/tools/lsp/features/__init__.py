"""What an editor can ask for, a file for each kind of question.

findings      diagnostics
hover         type and documentation of a name
navigation    definitions, references, highlights, symbols of a project
renaming      new names in all files
completion    what may stand at a place
signatures    the function that is being called
outline       the symbols of a file, and what can be folded
tokens        colours that need to know what names mean
indenting     where the `end` belongs that has been typed
inlays        types that nobody wrote
lenses        who sends, and who takes
"""
