// Extension entry point: sets up the language server (`meshc lsp`), the debugger (`meshc dap`) and the Test Explorer.
const vscode = require("vscode");
const { LanguageClient } = require("vscode-languageclient/node");
const { resolveDebugConfiguration } = require("./debugging");
const { findMeshc } = require("./meshc");
const { showTests } = require("./tests");

let client;

async function selectedPython() {
  const extension = vscode.extensions.getExtension("ms-python.python");
  if (!extension) return undefined;
  const api = await extension.activate();
  return api?.environments?.getActiveEnvironmentPath()?.path;
}

async function meshc() {
  const setting = vscode.workspace.getConfiguration("mesh").get("lsp.path");
  const folders = (vscode.workspace.workspaceFolders ?? []).map((folder) => folder.uri.fsPath);
  return findMeshc(setting, folders, await selectedPython());
}

async function createDebugAdapterDescriptor() {
  return new vscode.DebugAdapterExecutable(await meshc(), ["dap"]);
}

async function activate(context) {
  context.subscriptions.push(
    vscode.debug.registerDebugConfigurationProvider("mesh", { resolveDebugConfiguration }),
    vscode.debug.registerDebugAdapterDescriptorFactory("mesh", { createDebugAdapterDescriptor }),
    showTests(meshc),
    // Invoked by the code lenses on `receive` and `send`.
    vscode.commands.registerCommand("mesh.showPlaces", showPlaces),
    vscode.workspace.onDidChangeConfiguration(async (change) => {
      if (!change.affectsConfiguration("mesh.lsp.path")) return;
      await deactivate();
      await startServer();
    }),
  );
  await startServer();
}

async function startServer() {
  const command = await meshc();
  client = new LanguageClient(
    "mesh",
    "Mesh",
    { command, args: ["lsp"] },
    {
      documentSelector: [{ scheme: "file", language: "mesh" }],
      synchronize: {
        configurationSection: "mesh",
        fileEvents: vscode.workspace.createFileSystemWatcher("**/{*.mpl,mesh.toml,mesh.lock}"),
      },
    },
  );
  try {
    await client.start();
  } catch (error) {
    // Not awaited: tests and the debugger remain usable while the dialog is open.
    askForMeshc(`${command} cannot be started: ${error}`);
  }
}

async function askForMeshc(message) {
  const choice = "Set the path to meshc";
  const answer = await vscode.window.showErrorMessage(message, choice);
  if (answer === choice) {
    await vscode.commands.executeCommand("workbench.action.openSettings", "mesh.lsp.path");
  }
}

function showPlaces(uri, position, places) {
  const convert = client.protocol2CodeConverter;
  return vscode.commands.executeCommand(
    "editor.action.showReferences",
    convert.asUri(uri),
    convert.asPosition(position),
    places.map((place) => convert.asLocation(place)),
  );
}

async function deactivate() {
  // Stopping a client that never started throws an error.
  if (client?.isRunning()) await client.stop();
}

module.exports = { activate, deactivate };
