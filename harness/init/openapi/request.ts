/** Builds a request for an OpenAPI operation, with values for its parameters. */
import { isMap, parseJson } from "../../core/json.ts";
import type { Sample, Written } from "../../http/samples/sample.ts";
import { literal } from "../../service/openapi/document.ts";
import { exampleOf, sampleOf } from "../../service/openapi/schema.ts";
import type { Write } from "./operations.ts";

/** Header parameters with these names are ignored, as OpenAPI 3.0, section 4.7.12.2 requires. */
const RESERVED_HEADER = /^(accept|content-type|authorization)$/i;

/**
 * `values` fills path parameters. Other path parameters get an example value if `mayInvent` is true, and otherwise stay
 * as `{name}`.
 */
export function requestFor(
  write: Write,
  body: string,
  values: ReadonlyMap<string, string>,
  mayInvent: boolean,
): Sample {
  const { method, path, parameters, type, key, keyParameter } = write;
  const required = (place: string): [string, string][] =>
    parameters
      .filter((one) => one["in"] === place && one["required"] === true)
      .map((one) => [String(one["name"]), textFor(one)]);
  const filled = path.replace(/#.*/, "").replaceAll(/\{([^}]+)\}|[^!-~]+/g, (whole, name?: string) => {
    if (name === undefined) return encodeURIComponent(whole);
    if (name === keyParameter) return "${key}";
    const parameter = parameters.find((one) => one["in"] === "path" && one["name"] === name) ?? {};
    return values.get(name) ?? (mayInvent ? encodeURIComponent(textFor(parameter)) : `{${encodeURIComponent(name)}}`);
  });
  const query = new URLSearchParams(required("query")).toString();
  const headers = required("header")
    .filter(([name]) => !RESERVED_HEADER.test(name) && !(key !== null && "header" in key && key.header === name))
    .map(([name, value]) => [name.toLowerCase(), literal(value).replaceAll(/[^ -~]+/g, " ")]);
  const isUsual = type === null || /^application\/json\s*(;|$)|urlencoded|\*/.test(type);
  return {
    method,
    path: query === "" ? filled : `${filled}${filled.includes("?") ? "&" : "?"}${query}`,
    headers: { ...Object.fromEntries(headers), ...(!isUsual && { "content-type": literal(type) }) },
    body,
    ...(type?.includes("urlencoded") && isMap(parseJson(body)) && { isForm: true }),
  };
}

function textFor(parameter: Written): string {
  const value = exampleOf(parameter) ?? sampleOf(parameter["schema"], "required") ?? "string";
  return value === "string" || value === 0 ? "1" : String(value);
}
