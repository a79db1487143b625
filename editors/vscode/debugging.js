// Debugger support. Mesh compiles to Python bytecode with Mesh line numbers, so debugpy can debug it.
// `meshc dap` starts the debug adapter.

/** Convert a `mesh` launch configuration for debugpy. Without a workspace folder, debug the open file. */
function resolveDebugConfiguration(folder, configuration) {
  const { program = folder ? "${workspaceFolder}" : "${file}", args = [], ...others } = configuration;
  return {
    console: "integratedTerminal",
    consoleTitle: "Mesh",
    ...(folder && { cwd: "${workspaceFolder}" }),
    ...others,
    type: "mesh",
    request: "launch",
    name: configuration.name ?? "Mesh",
    // Without -P, a `meshc.py` or `random.py` in the project would be imported first.
    pythonArgs: ["-P", ...(others.pythonArgs ?? [])],
    module: "meshc",
    args: ["run", program, "--", ...args],
    // Step over the compiler and the runtime, wherever they are installed.
    justMyCode: true,
    rules: ["meshc", "meshrt"].map((module) => ({ module, include: false })),
  };
}

module.exports = { resolveDebugConfiguration };
