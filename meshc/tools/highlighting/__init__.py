"""Syntax highlighting for websites, based on the lexer's tables.

token_classes    the highlighting class of each keyword, which the grammars in `editors` share
pygments_lexer   the Pygments lexer
"""
