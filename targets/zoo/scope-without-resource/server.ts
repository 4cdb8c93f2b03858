/**
 * Defect: the scope of a key has the route's pattern, without the id in its path. A capture has no body, so the same key
 * on another payment gets the first capture's response, and that payment is never captured.
 *
 * In the wild: middlewares that take the route from the router and hash only the body.
 *
 * Why it looks right: it is right for every route that creates something, where the body holds the whole request.
 */
import { serve } from "../../reference/serve.ts";

await serve({ scopeOf: ({ caller, routeOptions: { method, url } }) => JSON.stringify([caller, method, url]) });
