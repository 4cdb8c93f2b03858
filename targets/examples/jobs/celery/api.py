"""One transaction writes the key, the order, and the response. The task is sent after its commit."""

import hashlib
import json
import logging
import re

from flask import Flask, request

from tasks import charge, connect

CALLERS = {"Bearer alice-token": "alice", "Bearer bob-token": "bob"}
JSON = {"content-type": "application/json"}

app = Flask(__name__)


@app.get("/health")
def health():
    return {}


@app.post("/orders")
def create_order():
    caller = CALLERS.get(request.headers.get("authorization"))
    if caller is None:
        return {"error": "unknown caller"}, 401
    key = request.headers.get("idempotency-key", "")
    if not re.fullmatch(r"[!-~]{1,255}", key):
        return {"error": "expected an Idempotency-Key"}, 400
    match request.get_json(silent=True):
        case {"amount": int(amount), "reference": str(reference)} if 0 < amount < 100_000_000:
            return once(caller, key, amount, reference)
    return {"error": "expected amount and reference"}, 400


def once(caller, key, amount, reference):
    fingerprint = hashlib.sha256(f"{amount} {reference}".encode()).hexdigest()
    where = "where caller = %s and key = %s"
    with connect() as db, db.transaction():
        # A duplicate waits here until the first request has committed or failed.
        claim = "insert into idempotency_keys values (%s, %s, %s) on conflict do nothing"
        if db.execute(claim, [caller, key, fingerprint]).rowcount == 0:
            first, body = db.execute(f"select fingerprint, body from idempotency_keys {where}", [caller, key]).fetchone()
            return (body, 201, JSON) if first == fingerprint else ({"error": "the key belongs to another request"}, 422)
        insert = "insert into orders (caller, reference, amount) values (%s, %s, %s) returning id::text"
        (order_id,) = db.execute(insert, [caller, reference, amount]).fetchone()
        body = json.dumps({"id": order_id, "reference": reference, "amount": amount})
        db.execute(f"update idempotency_keys set body = %s {where}", [body, caller, key])
    try:
        charge.apply_async([order_id], retry=False)
    except Exception:
        logging.exception("the task was not sent; the worker's sweep will send it")
    return body, 201, JSON
