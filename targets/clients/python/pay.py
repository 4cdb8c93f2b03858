"""Pays for one order, and retries correctly. Each broken client replaces one method."""

import http.client
import json
import os
import random
import sys
import time
import urllib.error
import urllib.parse
import urllib.request
import uuid
from pathlib import Path

ATTEMPTS = 5
# These two are short to keep the tests quick. A real client waits about ten times as long.
TIMEOUT_SECONDS = 2
FIRST_WAIT_SECONDS = 0.06
SUCCEEDED, FAILED, UNKNOWN = 0, 1, 2


class Payment:
    order = os.environ["ORDER"]

    def pay(self) -> None:
        key = self.remembered_key()
        for attempt in range(ATTEMPTS):
            status, retry_after = self.send(key)
            if not self.is_retryable(status):
                sys.exit(SUCCEEDED if 200 <= status < 300 else FAILED)
            if attempt + 1 < ATTEMPTS:
                time.sleep(max(retry_after, FIRST_WAIT_SECONDS * 2**attempt * random.uniform(0.5, 1)))
        sys.exit(UNKNOWN)

    def new_key(self) -> str:
        return str(uuid.uuid4())

    def remembered_key(self) -> str:
        """The key is in a file before the first attempt. A real program stores it in the row of its order."""
        file = Path(os.environ["STATE_DIR"], urllib.parse.quote(self.order, safe="") + ".key")
        if not file.exists():
            draft = file.with_suffix(".new")
            draft.write_text(self.new_key())
            draft.replace(file)
        return file.read_text()

    def is_retryable(self, status: int) -> bool:
        return status in (0, 409, 429) or status >= 500

    def send(self, key: str) -> "tuple[int, int]":
        """Returns the status (0 without a complete response), and the seconds of Retry-After."""
        body = json.dumps({"amount": 1999, "currency": "usd", "reference": self.order}).encode()
        headers = {"Content-Type": "application/json", "Idempotency-Key": key}
        request = urllib.request.Request(os.environ["API_URL"] + "/charges", body, headers)
        try:
            with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS) as answer:
                answer.read()
                return answer.status, 0
        except urllib.error.HTTPError as error:
            seconds = error.headers.get("Retry-After", "")
            return error.code, int(seconds) if seconds.isdigit() else 0
        except (OSError, http.client.HTTPException) as error:
            print(f"no response: {error!r}", file=sys.stderr)
            return 0, 0


if __name__ == "__main__":
    Payment().pay()
