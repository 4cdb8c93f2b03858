"""Its keys look random, but are hashes of the time alone."""

import hashlib
import time

from pay import Payment


class Broken(Payment):
    def new_key(self) -> str:
        return hashlib.sha256(str(int(time.time() * 1000)).encode()).hexdigest()


Broken().pay()
