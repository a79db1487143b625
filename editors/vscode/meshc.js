// Discovery of the meshc executable.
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
 * Return the path to meshc. Without a configured path, search the active virtual environment, the directory of
 * the selected Python interpreter, each workspace folder's `.venv`, common installation directories, and finally
 * PATH. A `.venv` owned by another user is ignored.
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
