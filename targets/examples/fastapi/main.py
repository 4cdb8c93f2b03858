"""Orders with idempotency keys, in FastAPI. The key, the order, and the response are written in one transaction."""

import hashlib
import json
import os
import re
from typing import Annotated

from fastapi import FastAPI, Header, HTTPException, Request, Response
from fastapi.exceptions import RequestValidationError
from fastapi.responses import JSONResponse
from psycopg_pool import ConnectionPool
from pydantic import BaseModel, Field

CALLERS = {"Bearer alice-token": "alice", "Bearer bob-token": "bob"}

TABLES = """
select pg_advisory_xact_lock(1);
create table if not exists orders (
  id bigint generated always as identity primary key, caller text not null, reference text not null,
  amount bigint not null, currency text not null);
create table if not exists idempotency_keys (
  caller text, key text, fingerprint text not null, answer text,
  expires_at timestamptz not null default now() + interval '24 hours', primary key (caller, key))
"""


def check(connection) -> None:
    """Checks all connections after one dead one. Otherwise the pool doubles its wait after each."""
    try:
        ConnectionPool.check_connection(connection)
    except Exception:
        pool.check()
        raise


pool = ConnectionPool(
    os.environ["DATABASE_URL"],
    min_size=2,
    max_size=20,
    # If this process is paused, the database ends its transaction, and a retry can continue.
    kwargs={"options": "-c idle_in_transaction_session_timeout=1000"},
    check=check,
    open=True,
)
# Replicas start at the same time, and only one of them may create the tables.
with pool.connection() as connection:
    connection.execute(TABLES)

app = FastAPI()


class Order(BaseModel):
    amount: int = Field(gt=0)
    currency: str = Field(pattern="^[a-z]{3}$")
    reference: str


@app.exception_handler(RequestValidationError)
def invalid(_request: Request, error: RequestValidationError) -> JSONResponse:
    return JSONResponse({"error": str(error.errors()[0]["msg"])}, 400)


@app.get("/health")
def health() -> dict[str, bool]:
    return {"ok": True}


@app.post("/orders", status_code=201)
def create_order(
    order: Order,
    authorization: Annotated[str, Header()] = "",
    idempotency_key: Annotated[str, Header()] = "",
) -> Response:
    caller = CALLERS.get(authorization)
    if caller is None:
        raise HTTPException(401, "unknown caller")
    if not re.fullmatch("[!-~]{1,255}", idempotency_key):
        raise HTTPException(400, "expected an Idempotency-Key")
    fingerprint = hashlib.sha256(order.model_dump_json().encode()).hexdigest()
    of_key = (caller, idempotency_key)
    # Leaving this block commits, and an exception rolls back.
    with pool.connection() as connection:
        connection.execute(
            "delete from idempotency_keys where caller = %s and key = %s and expires_at < now()", of_key
        )
        # A duplicate waits here until the first request has committed or failed.
        claim = connection.execute(
            "insert into idempotency_keys (caller, key, fingerprint) values (%s, %s, %s) on conflict do nothing",
            (*of_key, fingerprint),
        )
        if claim.rowcount == 0:
            known, answer = connection.execute(
                "select fingerprint, answer from idempotency_keys where caller = %s and key = %s", of_key
            ).fetchone()
            if known != fingerprint:
                raise HTTPException(422, "the key belongs to another request")
            return Response(answer, 201, {"idempotency-replayed": "true"}, "application/json")
        (number,) = connection.execute(
            "insert into orders (caller, reference, amount, currency) values (%s, %s, %s, %s) returning id",
            (caller, order.reference, order.amount, order.currency),
        ).fetchone()
        answer = json.dumps({"id": number, **order.model_dump()})
        connection.execute("update idempotency_keys set answer = %s where caller = %s and key = %s", (answer, *of_key))
    return Response(answer, 201, media_type="application/json")
