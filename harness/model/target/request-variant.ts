/**
 * Builds the variants of an operation's request: `baseline` bypasses the idempotency code, and `large` gets a large
 * response.
 */
import { plainText, variedText } from "./payload.ts";
import type { TargetOperation } from "./target.ts";

type Variant = NonNullable<TargetOperation["baseline"]> & NonNullable<TargetOperation["large"]>;

/** Returns a copy of the operation with the variant's path, headers, and body applied. */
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
