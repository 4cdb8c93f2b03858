"""Sends the messages of `hook-message.ts` to Idemproof.

Tests mock `os`, `open`, `json.dumps`, and `time.sleep`. So this module uses `posix`, and imports functions by name.
"""

import io
import os
import posix
from json import dumps
from time import sleep
from typing import Mapping

FOLDER = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "messages")
# The test goes on after about ten seconds without an answer.
WAIT_SECONDS = 0.00025
WAIT_TIMES = 30000


def tell(message: Mapping[str, object]) -> None:
    """Write the message as a file, and wait until Idemproof has removed that file."""
    path = "%s/%s-%s" % (FOLDER, message["process"], message["id"])
    with io.FileIO(path, "w") as file:
        file.write(dumps(message).encode())
    posix.rename(path, path + ".json")
    for _ in range(WAIT_TIMES):
        if not posix.access(path + ".json", posix.F_OK):
            break
        sleep(WAIT_SECONDS)
