/** Builds an OpenAPI document from the routes found in a service's code. The request bodies are guesses. */
import { isKeyField } from "../../http/samples/key-place.ts";
import { distinct, type Written } from "../../http/samples/sample.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import type { Route } from "../../service/source/routes.ts";
import { bodyIn } from "./body-fields.ts";
import { readsKeyHeader } from "./code-hints.ts";

const JSON_TYPE = "application/json";
const FORM = "application/x-www-form-urlencoded";

/** If two routes have the same path, uses the first. */
export function documentOf(files: ProjectFiles, routes: readonly Route[]): Written {
  const firsts = distinct(routes, ({ path }) => path);
  // Drops the key field if the code reads a key header. One class may both store the key and describe the body.
  const isInBody = ([name]: readonly [string, unknown]): boolean => !isKeyField(name) || !readsKeyHeader(files);
  const bodyOf = (route: Route): Written => Object.fromEntries(Object.entries(bodyIn(files, route)).filter(isInBody));
  const hasOnlyForms = files.find(/\.urlencoded\(/) && !files.find(/(express|parser)\.json\(|[ (]json\(/i);
  const typeOf = (route: Route): string =>
    hasOnlyForms || /^(?:(?!\n@|json)[\s\S])*\brequest\.(form|POST)\b/.test(route.code) ? FORM : JSON_TYPE;
  return {
    openapi: "3.0.3",
    paths: Object.fromEntries(firsts.map((one) => [one.path, postWith(bodyOf(one), typeOf(one))])),
  };
}

export function postWith(example: Written, type = JSON_TYPE): Written {
  const key = Object.keys(example).find(isKeyField);
  const content = { [type]: { example, ...(key && { schema: { properties: { [key]: {} } } }) } };
  return { post: { requestBody: { content } } };
}
