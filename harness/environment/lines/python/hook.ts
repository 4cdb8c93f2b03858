/** The `sitecustomize.py` that does for Python what `node/hook.cts` does. It patches each driver when that is imported. */
import { DRIVERS } from "./drivers.ts";
import { NOTES } from "./notes.ts";
import { ORMS } from "./orms.ts";
import { SQLITE } from "./sqlite.ts";

/** The end of a `sitecustomize.py` that has `PATCHES`, `SETTINGS`, and `HERE`. */
const PATCH_ON_IMPORT = `

class PatchOnImport:
    @staticmethod
    def find_spec(name, path=None, target=None):
        spec = importlib.machinery.PathFinder.find_spec(name, path) if name in PATCHES else None
        if spec is None or not isinstance(spec.loader, importlib.machinery.SourceFileLoader):
            return None
        execute = spec.loader.exec_module

        def execute_and_patch(module):
            execute(module)
            with contextlib.suppress(Exception):
                PATCHES[name](module)

        spec.loader.exec_module = execute_and_patch
        return spec


sys.meta_path.insert(0, PatchOnImport)
with contextlib.suppress(Exception):
    open(SETTINGS["loaded"], "w").close()

# This file hides any other sitecustomize, so it runs the next one, which must not find this one again.
sys.path[:] = [entry for entry in sys.path if os.path.abspath(entry) != HERE]
hidden = importlib.machinery.PathFinder.find_spec("sitecustomize")
if hidden and hidden.loader:
    hidden.loader.exec_module(importlib.util.module_from_spec(hidden))
`;

export const PYTHON_HOOK = `${NOTES}${DRIVERS}${ORMS}${SQLITE}${PATCH_ON_IMPORT}`;
