"""What `line-hook.ts` tells this process."""

from __future__ import annotations

import json
import os
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from typing import TypedDict  # novermin

    class Settings(TypedDict, total=False):
        """All keys are missing in a process that has not inherited the variable."""

        # The file of the notes. The hook is dormant while that file is missing or has `bytesMax`.
        notes: str
        bytesMax: int
        # The file that the hook creates at its start.
        loaded: str
        # The file for the HTTP calls that reach a server. It exists only while Idemproof counts them.
        ports: str
        # The folder for the logs of coverage. Only `run --since` has one.
        coverage: str
        # The folder of the new calls. Only `run --since` has one.
        newCalls: str
        # The folder for the sockets that wake timed jobs. Only replicas and workers have one.
        timers: str
        # False if the user has set `IDEMPROOF_NO_CLOCK`.
        hasClock: bool
        # The folder for the lists of routes. Only replicas have one.
        routes: str
        # The name of the replica or the worker.
        sender: str
        # The folders of the project, each with a slash at its end.
        roots: list[str]


SETTINGS: Settings = json.loads(os.environ.get("IDEMPROOF_LINES", "{}"))
