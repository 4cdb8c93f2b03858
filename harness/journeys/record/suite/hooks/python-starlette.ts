/** The part of the Python hook for Starlette and FastAPI. It patches the application, so any client works. */
export const STARLETTE = `

def patch_starlette(module):
    original = module.Starlette.__call__

    @functools.wraps(original)
    async def call(app, scope, receive, send):
        # A mounted application has the router of its parent in its scope.
        if scope.get("type") != "http" or "router" in scope:
            return await original(app, scope, receive, send)
        headers = {name.decode("latin-1").lower(): value.decode("latin-1") for name, value in scope.get("headers", [])}
        query, statuses = scope.get("query_string", b"").decode("latin-1"), []
        request = Request(scope["method"], quote(scope["path"], safe="/:@+,;=~"), query, headers)
        request.replaced += ["overrides the dependency " + name_of(one) for one in getattr(app, "dependency_overrides", ())]

        async def noting_body():
            message = await receive()
            request.body += message.get("body", b"")
            return message

        async def noting_status(message):
            statuses.append(message.get("status"))
            await send(message)

        await original(app, scope, noting_body, noting_status)
        request.params = scope.get("path_params", {}).values()
        request.end(next((one for one in statuses if one), 500))

    module.Starlette.__call__ = call


PATCHES["starlette.applications"] = patch_starlette
`;
