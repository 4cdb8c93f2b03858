/** Names the route of a recorded request, in the same way in each run. */
import type { HttpRequest } from "../../../model/target/operation.ts";
import { type Checkpoint, tablesIn } from "../checkpoints/checkpoint.ts";
import { fieldsOf } from "./exact-request.ts";

const VERSION = /^(v\d[a-z\d.]{0,8}|\d\.\d|\d{4}-\d\d(-\d\d)?|oauth2|2fa|3ds|s3|i18n|b2[bc])$/;
/** The first field of a GraphQL operation, after its alias. */
const GRAPHQL_FIELD = /^\s*(?:mutation|query)?[^{]*\{\s*(?:\w+\s*:\s*)?(\w+)/;

/** Such as `POST /orders/:id/ship` or `POST /graphql createOrder`. `tokens`: the secret parts of its path. */
export function routeOf(request: HttpRequest, state: Checkpoint, tokens: readonly string[] = []): string {
  const tables = [...tablesIn(state).values()];
  const isId = (part: string, index: number): boolean => {
    if (tokens.includes(part)) return true;
    if (/[\d%@]|^(?=.*[a-z])(.*[A-Z]){4}/.test(part)) return !VERSION.test(part);
    return index > 1 && part !== "" && tables.some(({ rows }) => rows.has(part));
  };
  const path = request.path
    .replace(/\?.*/s, "")
    .split("/")
    .map((part, index) => (isId(part, index) ? ":id" : part));
  const fields = fieldsOf(request);
  const operation = fields.has("/jsonrpc")
    ? fields.get("/method")
    : (GRAPHQL_FIELD.exec(fields.get("/query") ?? "")?.[1] ?? fields.get("/operationName"));
  return [request.method, path.join("/"), ...(operation ? [operation] : [])].join(" ");
}
