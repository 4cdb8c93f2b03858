"""Loads the hook of Idemproof that lies beside this file. Python runs this file before the user's code.

A hook is a package `idemproof_*` with two members. `start()` runs at once. `PATCHES` maps the name of a module to
a function that patches it. That function runs when the user's code imports the module, so a hook loads no library.
This folder then leaves `sys.path`, unless the hook sets `STAYS_ON_PATH`.
"""

import contextlib
import importlib.machinery
import importlib.util
import os
import sys
from types import ModuleType
from typing import Callable, Mapping, Optional, Sequence

HERE = os.path.dirname(os.path.abspath(__file__))


class PatchOnImport:
    """A finder for `sys.meta_path` that patches a module right after its code has run."""

    def __init__(self, patches: Mapping[str, Callable[[ModuleType], None]]) -> None:
        self.patches = patches

    def find_spec(
        self, name: str, path: Optional[Sequence[str]] = None, target: Optional[ModuleType] = None
    ) -> Optional[importlib.machinery.ModuleSpec]:
        """Return None for a module without a patch, which leaves it to the other finders."""
        spec = importlib.machinery.PathFinder.find_spec(name, path) if name in self.patches else None
        # Any other loader, such as that of a zip file, may serve several modules.
        loaders = (importlib.machinery.SourceFileLoader, importlib.machinery.SourcelessFileLoader)
        if spec is None or not isinstance(spec.loader, loaders):
            return None
        execute = spec.loader.exec_module

        def execute_and_patch(module: ModuleType) -> None:
            execute(module)
            # An unknown release of a library must still work.
            with contextlib.suppress(Exception):
                self.patches[name](module)

        spec.loader.exec_module = execute_and_patch  # type: ignore[method-assign]
        return spec


def load_hook() -> ModuleType:
    """Import the package in this folder, and start it."""
    hook = importlib.import_module(next(name for name in os.listdir(HERE) if name.startswith("idemproof_")))
    sys.meta_path.insert(0, PatchOnImport(hook.PATCHES))
    hook.start()
    return hook


def run_next_sitecustomize() -> None:
    """Run the `sitecustomize` that this one hides: that of another hook, of the project, or of the system."""
    # The next one must not find this one again.
    sys.path[:] = [entry for entry in sys.path if os.path.abspath(entry) != HERE]
    hidden = importlib.machinery.PathFinder.find_spec("sitecustomize")
    if hidden and hidden.loader:
        hidden.loader.exec_module(importlib.util.module_from_spec(hidden))


try:
    loaded = load_hook()
finally:
    run_next_sitecustomize()
if getattr(loaded, "STAYS_ON_PATH", False):
    sys.path.insert(0, HERE)
