/** Other requests of one operation that a target file describes: without its idempotency code, or with a large response. */
import { plainText, variedText } from "./payload.ts";
import type { TargetOperation } from "./target.ts";

type Variant = NonNullable<TargetOperation["baseline"]> & NonNullable<TargetOperation["large"]>;

/** The same operation with the changes of a variant in its request. */
export function withRequest(
  operation: TargetOperation,
  { path, headers, body }: Partial<Variant> = {},
): TargetOperation {
  const { request } = operation;
  return {
    ...operation,
    request: {
      ...request,
      path: path ?? request.path,
      headers: { ...request.headers, ...headers },
      body: body === undefined ? request.body : variedText(plainText(operation), body),
    },
  };
}
