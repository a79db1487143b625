"""Syntax highlighting for editors and websites, generated from the lexer's tables.

token_classes    the highlighting class of each keyword
textmate         the TextMate grammar, for VS Code and others
vim              the syntax file for Vim and Neovim
treesitter       Tree-sitter support, for Helix and others
pygments_lexer   the Pygments lexer

To regenerate the files in `editors`, run
`MESH_UPDATE=1 ./scripts/test tests/editors/test_grammars.py`.
"""
