// Which meshc to start.
const fs = require("fs");
const os = require("os");
const path = require("path");

const DEFAULT = "meshc";

/** Return whether the file exists and belongs to neither the current user nor root. */
function isForeign(file) {
  const owner = fs.existsSync(file) ? fs.lstatSync(file).uid : 0;
  return owner !== 0 && owner !== process.getuid?.();
}

/**
 * The path of meshc: what the settings say, else the first that there is: in the virtual environment of the shell,
 * beside the Python that is selected, in `.venv` of a workspace folder, in the places of installers; else the
 * one on the path. A `.venv` of another user is ignored.
 */
function findMeshc(setting, folders, python, environment = process.env, exists = fs.existsSync) {
  if (setting && setting !== DEFAULT) return setting;
  const bin = process.platform === "win32" ? "Scripts" : "bin";
  const directories = [
    environment.VIRTUAL_ENV && path.join(environment.VIRTUAL_ENV, bin),
    python && path.dirname(python),
    ...folders
      .map((folder) => path.join(folder, ".venv"))
      .filter((venv) => !isForeign(venv))
      .map((venv) => path.join(venv, bin)),
    path.join(os.homedir(), ".mesh", "bin"),
    "/usr/local/bin",
    "/opt/homebrew/bin",
  ];
  const name = process.platform === "win32" ? "meshc.exe" : "meshc";
  const found = directories.filter(Boolean).map((directory) => path.join(directory, name));
  return found.find((candidate) => exists(candidate)) ?? DEFAULT;
}

module.exports = { findMeshc };
