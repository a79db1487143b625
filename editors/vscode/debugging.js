// A program of Mesh is one of Python with lines of its own, so debugpy can stop in it: `meshc dap` is its adapter.

/** What the adapter is told for a configuration of the type `mesh`; without a folder, the program is the open file. */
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
    // Steps stay in the program: they go past the runtime, wherever it is installed.
    justMyCode: true,
    rules: ["meshc", "meshrt"].map((module) => ({ module, include: false })),
  };
}

module.exports = { resolveDebugConfiguration };
