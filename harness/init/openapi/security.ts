/**
 * Converts the security requirements of an OpenAPI operation to an entry of `callers` in the target file. The
 * credentials come from environment variables.
 */

import type { Written } from "../../http/samples/sample.ts";
import { listOf, literal, mapOf, pathIn } from "../../service/openapi/document.ts";
import type { Write } from "./operations.ts";

export interface Credentials {
  readonly caller: Written;
  /** The environment variables that `caller` refers to. */
  readonly variables: readonly string[];
}

/** Uses the first security requirement that headers or a login can meet. */
export function credentialsOf(root: Written, { operation }: Write): Credentials {
  const schemes = mapOf(mapOf(root["components"])["securitySchemes"]);
  const requirements = listOf(operation["security"] ?? root["security"]).map((requirement) =>
    Object.entries(mapOf(requirement)).map(([name, scopes]) => callerFor(mapOf(schemes[name]), listOf(scopes))),
  );
  const parts = requirements.find((some) => some.length > 0 && !some.includes(null)) ?? [];
  const headers = Object.assign({}, ...parts.map((part) => part?.["headers"]));
  const caller = Object.assign({}, ...parts, { headers });
  return { caller, variables: JSON.stringify(caller).match(/(?<=[^$]\$\{env:)\w+/g) ?? [] };
}

/** Returns null if a caller in a target file cannot express the scheme, such as a client certificate. */
function callerFor(scheme: Written, scopes: readonly unknown[]): Written | null {
  const { tokenUrl } = mapOf(mapOf(scheme["flows"])["clientCredentials"]);
  if (tokenUrl !== undefined) return { login: loginAt(literal(pathIn(tokenUrl)) || "/", scopes) };
  const ofUsers = mapOf(mapOf(scheme["flows"])["password"])["tokenUrl"];
  if (ofUsers !== undefined && !process.env["IDEMPROOF_AUTH_TOKEN"]) {
    const form = { username: "${env:IDEMPROOF_AUTH_USER}", password: "${env:IDEMPROOF_AUTH_PASSWORD}" };
    return { login: { request: { path: literal(pathIn(ofUsers)) || "/", form } } };
  }
  if (/^basic$/i.test(String(scheme["scheme"])))
    return { headers: { authorization: "Basic ${env:IDEMPROOF_AUTH_BASIC}" } };
  if (["http", "oauth2", "openIdConnect"].includes(String(scheme["type"]))) {
    return { headers: { authorization: "Bearer ${env:IDEMPROOF_AUTH_TOKEN}" } };
  }
  const name = String(scheme["name"]).replaceAll(/[^\w.-]/g, "-");
  const value = `\${env:IDEMPROOF_AUTH_${name.toUpperCase().replaceAll(/\W/g, "_")}}`;
  if (scheme["in"] === "cookie") return { headers: { cookie: `${name}=${value}` } };
  return scheme["in"] === "header" ? { headers: { [name.toLowerCase()]: value } } : null;
}

function loginAt(path: string, scopes: readonly unknown[]): Written {
  const form = {
    grant_type: "client_credentials",
    client_id: "${env:IDEMPROOF_AUTH_CLIENT_ID}",
    client_secret: "${env:IDEMPROOF_AUTH_CLIENT_SECRET}",
    ...(scopes.length > 0 && { scope: literal(scopes.join(" ")) }),
  };
  return { request: { path, form }, expires: "/expires_in" };
}
