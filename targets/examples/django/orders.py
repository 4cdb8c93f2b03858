"""Orders with idempotency keys, in Django. The key, the order, and the response are written in one transaction."""

import hashlib
import json
import os
import re
from urllib.parse import urlsplit

from django.conf import settings

database = urlsplit(os.environ["DATABASE_URL"])
settings.configure(
    ALLOWED_HOSTS=["127.0.0.1"],
    ROOT_URLCONF=__name__,
    DATABASES={
        "default": {
            "ENGINE": "django.db.backends.postgresql",
            "NAME": database.path[1:],
            "USER": database.username or "",
            "PASSWORD": database.password or "",
            "HOST": database.hostname,
            "PORT": database.port or 5432,
            # If this process is paused, the database ends its transaction, and a retry can continue.
            "OPTIONS": {"options": "-c idle_in_transaction_session_timeout=1000"},
        }
    },
)

from django.core.wsgi import get_wsgi_application  # noqa: E402
from django.db import connection, transaction  # noqa: E402
from django.http import HttpRequest, HttpResponse, JsonResponse  # noqa: E402
from django.urls import path  # noqa: E402
from django.views.decorators.http import require_GET, require_POST  # noqa: E402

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


@require_GET
def health(_request: HttpRequest) -> HttpResponse:
    return JsonResponse({"ok": True})


@require_POST
def create_order(request: HttpRequest) -> HttpResponse:
    caller = CALLERS.get(request.headers.get("authorization"))
    if caller is None:
        return refused(401, "unknown caller")
    key = request.headers.get("idempotency-key", "")
    if not re.fullmatch("[!-~]{1,255}", key):
        return refused(400, "expected an Idempotency-Key")
    try:
        order = json.loads(request.body)
        amount, currency, reference = order["amount"], order["currency"], order["reference"]
    except (ValueError, TypeError, KeyError):
        return refused(400, "expected amount, currency, and reference")
    if type(amount) is not int or amount <= 0 or not re.fullmatch("[a-z]{3}", str(currency)):
        return refused(400, "expected a positive amount and a currency")
    fingerprint = hashlib.sha256(json.dumps([amount, currency, reference]).encode()).hexdigest()
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("delete from idempotency_keys where caller = %s and key = %s and expires_at < now()", [caller, key])
        # A duplicate waits here until the first request has committed or failed.
        cursor.execute(
            "insert into idempotency_keys (caller, key, fingerprint) values (%s, %s, %s) on conflict do nothing",
            [caller, key, fingerprint],
        )
        if cursor.rowcount == 0:
            cursor.execute("select fingerprint, answer from idempotency_keys where caller = %s and key = %s", [caller, key])
            known, answer = cursor.fetchone()
            if known != fingerprint:
                return refused(422, "the key belongs to another request")
            return HttpResponse(
                answer, status=201, content_type="application/json", headers={"idempotency-replayed": "true"}
            )
        cursor.execute(
            "insert into orders (caller, reference, amount, currency) values (%s, %s, %s, %s) returning id",
            [caller, reference, amount, currency],
        )
        (number,) = cursor.fetchone()
        answer = json.dumps({"id": number, "amount": amount, "currency": currency, "reference": reference})
        cursor.execute("update idempotency_keys set answer = %s where caller = %s and key = %s", [answer, caller, key])
    return HttpResponse(answer, status=201, content_type="application/json")


def refused(status: int, error: str) -> HttpResponse:
    return JsonResponse({"error": error}, status=status)


urlpatterns = [path("health", health), path("orders", create_order)]
application = get_wsgi_application()
# Replicas start at the same time, and only one of them may create the tables.
with transaction.atomic(), connection.cursor() as tables:
    tables.execute(TABLES)
connection.close()
