"""From parse nodes to the syntax tree, by a class whose methods are named after rules of the
grammar.

walker                what all methods use; patterns and types
blocks, expressions   blocks and what stands in them
testing               the words of test files
processes             actors, services and supervisors
items                 statements and all other definitions; the complete builder
stray_words           statements that are remains of something else
"""
