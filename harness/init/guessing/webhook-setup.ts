/**
 * Guesses a `setup` that creates the object that a webhook refers to. For `cart_id` in the payload, that is probably
 * `POST /carts`, or a `PUT /carts/c1` from the README.
 */
import { withValue } from "../../core/payload-text.ts";
import { leavesIn, nameAt, type Written } from "../../http/samples/sample.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { routesIn } from "../../service/source/routes.ts";
import { mapIn } from "../../target-file/file-value.ts";
import type { Payload } from "../webhooks/payload.ts";
import { bodyIn } from "./body-fields.ts";
import { readsKeyHeader } from "./code-hints.ts";
import { documentedRequests } from "./documented-requests.ts";

/** Returns the payload unchanged if the code shows no such object. `own` is the user's partial target file. */
export function withSetup(payload: Payload, files: ProjectFiles, own: Written | undefined): Payload {
  let text = JSON.stringify(payload.body);
  const setup: Record<string, Written> = {};
  for (const { pointer, value } of leavesIn(text)) {
    const field = nameAt(pointer);
    const put = pointer === payload.id ? undefined : documentedPut(field, value, files);
    if (put !== undefined) {
      setup[field.replaceAll(/\W/g, "_")] = { request: put };
      text = withValue(text, pointer, "${operation}");
      continue;
    }
    const thing = /^([a-z]+)(_id|Id)$/.exec(field)?.[1];
    if (thing === undefined || pointer === payload.id || !files.find(new RegExp(`[.["']${field}\\b`))) continue;
    const request = requestFor(thing, files, own);
    if (request === undefined) continue;
    setup[thing] = { request, value: "/id" };
    text = withValue(text, pointer, `\${${thing}}`);
  }
  return Object.keys(setup).length === 0 ? payload : { ...payload, body: JSON.parse(text), setup };
}

/** Finds a documented PUT that creates the object. The client chooses its id, so `${operation}` can be the id. */
function documentedPut(field: string, value: unknown, files: ProjectFiles): Written | undefined {
  const thing = /^([a-z]+)(_id|Id)$/.exec(field)?.[1];
  const put = documentedRequests(files, "PUT").find(({ path }) => {
    const [id, kind = ""] = path.split("/").toReversed();
    return id === value || (thing !== undefined && new RegExp(`^${thing}(e?s)?$`).test(kind));
  });
  if (put === undefined || !files.find(new RegExp(`[.["']${field.replaceAll(/\W/g, ".")}\\b`))) return undefined;
  const { path, headers, body } = put;
  const marked = path.replace(/[^/]+$/, () => "${operation}");
  return { method: "PUT", path: marked, ...(Object.keys(headers).length > 0 && { headers }), body };
}

function requestFor(thing: string, files: ProjectFiles, own: Written | undefined): Written | undefined {
  const makes = ({ path }: { readonly path?: unknown }) => new RegExp(`^[^{]*/${thing}(e?s)?/?$`).test(String(path));
  const described = Object.values(mapIn(own, ["operations"])).map((one) => mapIn(one, ["request"]));
  const route = routesIn(files).find(makes);
  const headers = readsKeyHeader(files) && { headers: { "Idempotency-Key": "${key}" } };
  return described.find(makes) ?? (route && { path: route.path, ...headers, body: bodyIn(files, route) });
}
