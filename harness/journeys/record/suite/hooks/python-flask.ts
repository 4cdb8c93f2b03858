/** The part of the Python hook for Flask's client, which is Werkzeug's. It adds the CSRF token that tests switch off. */
export const FLASK = String.raw`

def patch_werkzeug(module):
    original = module.run_wsgi_app

    @functools.wraps(original)
    def run(app, environ, *args, **options):
        try:
            stream = environ["wsgi.input"]
            at, body = stream.tell(), stream.read()
            stream.seek(at)
        except Exception:
            return original(app, environ, *args, **options)
        # Werkzeug also runs each response as an application.
        if hasattr(app, "status_code"):
            return original(app, environ, *args, **options)
        request = wsgi_request(environ, body)
        result = original(app, environ, *args, **options)
        request.end(int(result[1][:3]), lambda one: note_flask_params(one, app, environ), lambda one: add_flask_csrf(one, app))
        return result

    module.run_wsgi_app = run


def note_flask_params(request, app, environ):
    request.params = app.url_map.bind_to_environ(environ).match()[1].values()


def add_flask_csrf(request, app):
    if "flask_wtf" not in sys.modules or app.config.get("WTF_CSRF_ENABLED", True):
        return
    from itsdangerous import URLSafeTimedSerializer
    from werkzeug.http import parse_cookie
    cookie, field = app.config["SESSION_COOKIE_NAME"], app.config.get("WTF_CSRF_FIELD_NAME", "csrf_token")
    sessions, old = app.session_interface.get_signing_serializer(app), parse_cookie(request.headers.get("cookie", "")).get(cookie)
    session = dict(sessions.loads(old) if old else {}, **{field: os.urandom(20).hex()})
    token = URLSafeTimedSerializer(app.config.get("WTF_CSRF_SECRET_KEY", app.secret_key), salt="wtf-csrf-token").dumps(session[field])
    request.add_cookie(cookie, sessions.dumps(session))
    request.headers["x-csrftoken"] = token
    kind = request.headers.setdefault("content-type", "application/x-www-form-urlencoded")
    if "urlencoded" in kind:
        request.body = ("%s=%s&" % (field, token)).encode() + request.body
    elif "boundary=" in kind:
        part = '--%s\r\nContent-Disposition: form-data; name="%s"\r\n\r\n%s\r\n'
        request.body = (part % (kind.split("boundary=")[1].strip('"'), field, token)).encode() + request.body


PATCHES["werkzeug.test"] = patch_werkzeug
`;
