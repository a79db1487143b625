"""The generators of the grammars in `editors`, which read the lexer's tables.

textmate     the TextMate grammar, for VS Code and others
vim          the syntax file for Vim and Neovim
treesitter   Tree-sitter support, for Helix and others

To regenerate the grammars, run `MESH_UPDATE=1 ./scripts/test tests/editors/test_grammars.py`.
"""
