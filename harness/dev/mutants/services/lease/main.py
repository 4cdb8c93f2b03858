"""Rides that a provider charges. A request leases its key, and a retry takes over a lease that has ended."""

import hashlib
import json
import os
import uuid
from email.message import Message
from urllib.request import Request, urlopen

from psycopg import Connection
from web import Refusal, serve

RIDERS = {"Bearer alice-token": "alice", "Bearer bob-token": "bob"}

TABLES = """
select pg_advisory_xact_lock(1);
create table if not exists rides (id serial primary key, rider text, amount int, currency text, charge text);
create table if not exists request_keys (
  id text primary key, fingerprint text, state text default 'started', token text, locked_until timestamptz, ride_id int)
"""


def handle(db: Connection, path: str, headers: Message, body: dict) -> tuple[int, dict]:
    rider = RIDERS.get(headers.get("authorization"))
    sent = headers.get("idempotency-key")
    amount, currency = body.get("amount"), body.get("currency")
    if path != "/rides" or rider is None:
        raise Refusal(404 if rider else 401, "not for you")
    if not sent or type(amount) is not int or amount <= 0 or currency not in ("eur", "usd"):
        raise Refusal(400, "expected a key, an amount, and a currency")
    key = f"{rider}:{sent}"
    fingerprint = hashlib.sha256(json.dumps([amount, currency]).encode()).hexdigest()
    token = str(uuid.uuid4())
    ride = claim(db, key, fingerprint, token)
    if ride is None:
        try:
            ride = finish(db, key, token, (rider, amount, currency, charge(rider, sent, amount, currency)))
        except OSError:
            db.execute("update request_keys set locked_until = now() where id = %s and token = %s", (key, token))
            raise
    return 201, {"id": ride}


def claim(db: Connection, key: str, fingerprint: str, token: str) -> int | None:
    """Returns the ride of a finished request, or None if this request now has the lease."""
    created = db.execute(
        """insert into request_keys (id, fingerprint, token, locked_until)
           values (%s, %s, %s, now() + interval '30 s') on conflict do nothing""",
        (key, fingerprint, token),
    )
    if created.rowcount == 1:
        return None
    known, state, ride = db.execute("select fingerprint, state, ride_id from request_keys where id = %s", (key,)).fetchone()
    if known != fingerprint:
        raise Refusal(422, "the key belongs to another request")
    if state == 'finished':
        return ride
    taken = db.execute(
        """update request_keys set token = %s, locked_until = now() + interval '30 s'
           where id = %s and state = 'started' and locked_until <= now()""",
        (token, key),
    )
    if taken.rowcount == 0:
        raise Refusal(409, "the request is in progress")
    return None


def charge(rider: str, sent: str, amount: int, currency: str) -> str:
    provider_key = f"ride-{rider}-{sent}"
    headers = {"content-type": "application/json", "idempotency-key": provider_key}
    data = json.dumps({"customer": rider, "amount": amount, "currency": currency}).encode()
    with urlopen(Request(os.environ["PAYMENTS_URL"] + "/charges", data, headers), timeout=10) as response:
        return json.load(response)["id"]


def finish(db: Connection, key: str, token: str, values: tuple) -> int:
    with db.transaction():
        fence = db.execute("update request_keys set state = 'finished' where id = %s and token = %s", (key, token))
        if fence.rowcount == 0:
            raise Refusal(409, "a retry has taken over")
        (ride,) = db.execute(
            "insert into rides (rider, amount, currency, charge) values (%s, %s, %s, %s) returning id", values
        ).fetchone()
        db.execute("update request_keys set ride_id = %s where id = %s", (ride, key))
    return ride


serve(TABLES, handle)
