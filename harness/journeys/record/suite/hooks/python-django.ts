/** The part of the Python hook for Django's client. It adds what that client skips: CSRF, and a login for a forced user. */
export const DJANGO = `

def patch_django(module):
    original = module.ClientHandler.__call__

    @functools.wraps(original)
    def call(handler, environ):
        body = b""
        if isinstance(environ.get("wsgi.input"), module.FakePayload):
            body = environ["wsgi.input"].read()
            environ["wsgi.input"] = module.FakePayload(body)
        request = wsgi_request(environ, body)
        response = original(handler, environ)
        match = getattr(getattr(response, "wsgi_request", None), "resolver_match", None)
        request.params = list(match.args) + list(match.kwargs.values()) if match else []
        request.end(response.status_code, note_django_settings, lambda one: add_django_csrf(one, handler),
                    lambda one: add_django_login(one, handler, match))
        return response

    module.ClientHandler.__call__ = call


def note_django_settings(request):
    from django.conf import settings
    holder = settings._wrapped
    while "default_settings" in vars(holder):
        request.replaced += ["overrides the setting " + name for name in vars(holder) if name.isupper()]
        holder = holder.default_settings


def add_django_csrf(request, handler):
    from django.conf import settings
    if not handler.enforce_csrf_checks and b"csrfmiddlewaretoken" not in request.body:
        token = "Idemproof0" * 6 + "Csrf"
        request.add_cookie(settings.CSRF_COOKIE_NAME, token)
        request.headers[settings.CSRF_HEADER_NAME[5:].replace("_", "-").lower()] = token


def add_django_login(request, handler, match):
    from django.conf import settings
    user = getattr(handler, "_force_user", None)
    if user is None:
        return
    request.replaced.append("forces authentication")
    secret = os.urandom(20).hex()
    for kind in match.func.cls.authentication_classes:
        bases = {"%s.%s" % (base.__module__, base.__name__) for base in kind.__mro__}
        if "rest_framework.authentication.TokenAuthentication" in bases:
            request.rows[kind().get_model()._meta.db_table] = dict(key=secret, user_id=str(user.pk), created="2020-01-01")
            request.headers["authorization"] = kind.keyword + " " + secret
        elif "rest_framework_simplejwt.authentication.JWTAuthentication" in bases:
            from rest_framework_simplejwt.tokens import AccessToken, api_settings
            request.headers["authorization"] = "%s %s" % (api_settings.AUTH_HEADER_TYPES[0], AccessToken.for_user(user))
        elif "rest_framework.authentication.SessionAuthentication" in bases:
            from django.contrib.sessions.backends.db import SessionStore
            data = dict(_auth_user_id=str(user.pk), _auth_user_backend=settings.AUTHENTICATION_BACKENDS[0],
                        _auth_user_hash=user.get_session_auth_hash())
            request.rows["django_session"] = dict(session_key=secret, session_data=SessionStore().encode(data), expire_date="2999-01-01")
            request.add_cookie(settings.SESSION_COOKIE_NAME, secret)
        else:
            continue
        return


PATCHES["django.test.client"] = patch_django
`;
