-- Language server configuration. Set `vim.g.mesh_lsp_path` if meshc is not on PATH.
return {
  cmd = function(dispatchers)
    return vim.lsp.rpc.start({ require("mesh").path(), "lsp" }, dispatchers)
  end,
  filetypes = { "mesh" },
  root_markers = { "mesh.toml", "main.mpl", ".git" },
}
