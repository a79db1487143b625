local mesh = {}

-- Configure the plugin. `settings.lsp_path` is the path to meshc.
function mesh.setup(settings)
  vim.g.mesh_lsp_path = (settings or {}).lsp_path
end

-- Return the meshc executable: the configured path, else the active virtual environment's, else the one on PATH.
function mesh.path()
  local environment = vim.env.VIRTUAL_ENV
  local inside = environment and environment .. "/bin/meshc"
  if vim.g.mesh_lsp_path then
    return vim.g.mesh_lsp_path
  end
  return inside and vim.fn.executable(inside) == 1 and inside or "meshc"
end

return mesh
