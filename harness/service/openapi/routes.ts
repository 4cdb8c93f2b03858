/** Extracts the routes of an OpenAPI document, each with an example of a successful response. */
import { Failure } from "../../core/fail.ts";
import type { DependencyFile, DocumentedRoute } from "../../model/target/target-dependencies.ts";
import { listOf, mapOf, pathIn, readDocument } from "./document.ts";
import { exampleOf, sampleOf } from "./schema.ts";
import type { Written } from "./written.ts";

const METHODS = ["get", "head", "post", "put", "patch", "delete"];
const KEY_HEADER = /^(x-)?idempoten(cy|ce)[-_]?(key|token)$/i;

/**
 * Sets `key` only if all POST routes declare the same header. Otherwise the mock would deduplicate a route that has no
 * keys.
 */
export async function documentedAt(path: string): Promise<Pick<DependencyFile, "documented" | "key">> {
  const { root } = await readDocument(path);
  const base = pathIn(mapOf(listOf(root["servers"])[0])["url"]).replace(/\/$/, "");
  const operations = Object.entries(mapOf(root["paths"])).flatMap(([own, item]) =>
    METHODS.filter((method) => method in mapOf(item)).map((method) => ({ own, method, item: mapOf(item) })),
  );
  if (operations.length === 0)
    throw new Failure("usage", `${path}: found no route below \`paths\`, expected those of the dependency`);
  const keys = operations.filter(({ method }) => method === "post").map(({ item }) => keyHeaderIn(item));
  const [header] = keys;
  const documented = operations.map(({ own, method, item }) => ({
    method: method.toUpperCase(),
    path: own,
    base,
    ...successOf(mapOf(item[method])),
  }));
  return {
    // Put routes with fewer parameters first, so that `/orders/latest` matches before `/orders/{id}`.
    documented: documented.sort((one, other) => one.path.split("{").length - other.path.split("{").length),
    ...(header !== undefined && keys.every((one) => one === header) && { key: { header } }),
  };
}

function keyHeaderIn(item: Written): string | undefined {
  return [item, mapOf(item["post"])]
    .flatMap(({ parameters }) => listOf(parameters).map(mapOf))
    .flatMap((one) => (one["in"] === "header" ? String(one["name"]).toLowerCase() : []))
    .find((name) => KEY_HEADER.test(name));
}

function successOf(operation: Written): Pick<DocumentedRoute, "status" | "type" | "body"> {
  const responses = Object.entries(mapOf(operation["responses"]));
  const [code = "200", response] = responses.find(([one]) => /^2(\d\d|XX)$/i.test(one)) ?? [];
  const content = mapOf(mapOf(response)["content"]);
  const type = Object.keys(content).find((one) => /json|\*/.test(one)) ?? Object.keys(content)[0];
  const media = mapOf(content[type ?? ""]);
  return {
    status: Number(code) || 200,
    type: type === undefined || type.includes("*") ? "application/json" : type,
    body: exampleOf(media) ?? sampleOf(media["schema"], "response") ?? {},
  };
}
