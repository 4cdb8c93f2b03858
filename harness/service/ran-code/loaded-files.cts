/** Preloaded into each Node.js process of the merge base. It appends its id, and the path of each module, to a file. */
const fs: typeof import("node:fs") = require("node:fs");
const modules: typeof import("node:module") = require("node:module");
const { fileURLToPath }: typeof import("node:url") = require("node:url");

const NOTES = process.env["IDEMPROOF_LOADED"] ?? "";

function note(text: string): void {
  try {
    fs.appendFileSync(NOTES, `${text.startsWith("file:") ? fileURLToPath(text) : text}\n`);
  } catch {
    // The service must work without its notes. The proof then fails, because it finds no code of the base.
  }
}

// Only the inspector sees the modules of every loader, in every version of Node.js.
const { Session }: typeof import("node:inspector") = require("node:inspector");
const session = new Session();
session.connect();
session.on("Debugger.scriptParsed", ({ params }) => /^(file:|\/)/.test(params.url) && note(params.url));
session.post("Debugger.enable", { maxScriptsCacheSize: 0 });
session.post("Debugger.setSkipAllPauses", { skip: true });

// JSON and native modules are no scripts.
const loader = modules.prototype as unknown as { load(file: string): void };
const { load } = loader;
loader.load = function (file) {
  if (/\.(json|node)$/.test(file)) note(file);
  return load.call(this, file);
};
note(String(process.pid));
// Export the session, because an unreferenced one can be collected.
module.exports = session;
