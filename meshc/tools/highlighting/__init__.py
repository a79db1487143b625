"""Colours of programs for editors and websites, all from the lexer's tables: `words` (what each
word counts as), `textmate` (VS Code and others), `vim` (Vim and Neovim), `treesitter` (Helix and
others), `highlighter` (Pygments).

The files below `editors` that are made here are written by
`MESH_UPDATE_REPORTS=1 ./scripts/test tests/editors/test_grammars.py`."""
