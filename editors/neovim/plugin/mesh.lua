-- Registers the Mesh file type and enables its language server. Requires Neovim 0.11.
vim.filetype.add({ extension = { mpl = "mesh" } })
vim.lsp.enable("mesh")
