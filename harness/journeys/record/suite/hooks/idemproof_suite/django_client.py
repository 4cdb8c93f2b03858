"""Reports the requests of Django's test client. Adds what that client skips: CSRF, and a login for a forced user."""

import functools
import os
from typing import Any, Dict

from .request import Request, header_name, wsgi_request

# Django accepts any 64 letters and digits, if the cookie and the header agree.
CSRF_TOKEN = "Idemproof0" * 6 + "Csrf"


def patch_django(module: Any) -> None:
    """Wrap the handler through which the client calls the application."""
    original = module.ClientHandler.__call__

    @functools.wraps(original)
    def call(handler: Any, environ: Dict[str, Any]) -> Any:
        body = b""
        if isinstance(environ.get("wsgi.input"), module.FakePayload):
            body = environ["wsgi.input"].read()
            environ["wsgi.input"] = module.FakePayload(body)
        request = wsgi_request(environ, body)
        response = original(handler, environ)
        match = getattr(getattr(response, "wsgi_request", None), "resolver_match", None)
        request.params = [*match.args, *match.kwargs.values()] if match else []
        request.end(
            response.status_code,
            lambda: note_response(request, response),
            lambda: note_settings(request),
            lambda: add_csrf(request, handler),
            lambda: add_login(request, handler, match),
        )
        return response

    module.ClientHandler.__call__ = call


def note_response(request: Request, response: Any) -> None:
    """Note the headers, the cookies, and the body. A streamed body is left for the test to read."""
    cookies = [("set-cookie", cookie.OutputString()) for cookie in response.cookies.values()]
    request.response_headers = [*response.items(), *cookies]
    request.response_body = b"" if response.streaming else bytes(response.content)


def note_settings(request: Request) -> None:
    """Note each setting that the test changes with `override_settings`."""
    from django.conf import settings

    holder = settings._wrapped
    while "default_settings" in vars(holder):
        request.replaced += ["overrides the setting " + name for name in vars(holder) if name.isupper()]
        holder = holder.default_settings


def add_csrf(request: Request, handler: Any) -> None:
    """Add a CSRF cookie and its header, unless the test handles CSRF itself."""
    from django.conf import settings

    if not handler.enforce_csrf_checks and b"csrfmiddlewaretoken" not in request.body:
        request.add_cookie(settings.CSRF_COOKIE_NAME, CSRF_TOKEN)
        request.headers[header_name(settings.CSRF_HEADER_NAME)] = CSRF_TOKEN


def add_login(request: Request, handler: Any, match: Any) -> None:
    """Replace `force_authenticate` of Django REST framework with the first known login that the view accepts."""
    user = getattr(handler, "_force_user", None)
    if user is None:
        return
    request.replaced.append("forces authentication")
    for kind in match.func.cls.authentication_classes:
        bases = {"%s.%s" % (base.__module__, base.__name__) for base in kind.__mro__}
        if "rest_framework.authentication.TokenAuthentication" in bases:
            add_token(request, user, kind)
        elif "rest_framework_simplejwt.authentication.JWTAuthentication" in bases:
            add_jwt(request, user)
        elif "rest_framework.authentication.SessionAuthentication" in bases:
            add_session(request, user)
        else:
            continue
        return


def add_token(request: Request, user: Any, kind: Any) -> None:
    """Add a token, and its row in the table of the authentication class `kind`."""
    key = os.urandom(20).hex()
    table = kind().get_model()._meta.db_table
    request.added_rows[table] = {"key": key, "user_id": str(user.pk), "created": "2020-01-01"}
    request.headers["authorization"] = kind.keyword + " " + key


def add_jwt(request: Request, user: Any) -> None:
    """Add an access token of Simple JWT, which needs no row."""
    from rest_framework_simplejwt.tokens import AccessToken, api_settings

    request.headers["authorization"] = "%s %s" % (api_settings.AUTH_HEADER_TYPES[0], AccessToken.for_user(user))


def add_session(request: Request, user: Any) -> None:
    """Add a session cookie and its row."""
    from django.conf import settings
    from django.contrib.sessions.backends.db import SessionStore

    key = os.urandom(20).hex()
    data = {
        "_auth_user_id": str(user.pk),
        "_auth_user_backend": settings.AUTHENTICATION_BACKENDS[0],
        "_auth_user_hash": user.get_session_auth_hash(),
    }
    request.added_rows["django_session"] = {
        "session_key": key,
        "session_data": SessionStore().encode(data),
        "expire_date": "2999-01-01",
    }
    request.add_cookie(settings.SESSION_COOKIE_NAME, key)
