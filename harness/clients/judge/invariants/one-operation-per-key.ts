/** The API replays or refuses a reused key, so a second operation with that key never takes effect. */

import { grouped } from "../../../core/grouped.ts";
import type { ClientRequest } from "../../../model/client/client-history.ts";
import { type Violation, verdictOf } from "../../../model/run/invariant.ts";
import { type ClientInvariant, shownBy } from "../client-invariant.ts";
import type { ClientOperation } from "../operations.ts";

interface Use {
  readonly operation: ClientOperation;
  readonly request: ClientRequest;
}

export const oneOperationPerKey: ClientInvariant = {
  id: "one-operation-per-key",
  level: "must",
  statement: "A key is reused only for retries, and always with the same body.",
  check({ run, operations }) {
    const { endpoint } = run.contract.scope;
    const isPerRoute = endpoint === "undocumented" || endpoint.includes("separate");
    const uses = operations.flatMap((operation) =>
      operation.requests.filter(({ key }) => key).map((request) => ({ operation, request })),
    );
    const keys = [...grouped(uses, ({ request }) => `${isPerRoute ? request.route : ""} ${request.key}`).values()];
    const violations = keys.flatMap((all) =>
      all.slice(1).flatMap((use, index) => misuse(all[index] ?? use, use) ?? []),
    );
    return verdictOf(uses.length, violations, "the client sent no key");
  },
};

function misuse({ operation: earlier, request: before }: Use, { operation, request }: Use): Violation | null {
  const isEqual = before.fingerprint === request.fingerprint;
  const hasSameName =
    request.reference !== null && request.reference === before.reference && request.route === before.route;
  if (operation !== earlier && !operation.isResumed && !hasSameName) {
    return shownBy([before, request], {
      kind: "key-for-two-operations",
      message: `the client used one key for two operations, and the API would ${isEqual ? "replay the result of the first for the second" : "refuse the second"}`,
      expected: "a new key for each operation",
      actual: `the same key in ${before.id} and ${request.id}`,
      repair:
        "Make a random key for each operation, and forget it after the final response. A hash of the body merges " +
        "two equal purchases into one. Each start counts as a new operation: if the program has a fixed order " +
        "number, give it ${operation} instead.",
    });
  }
  // Allows a changed request after a refusal, because many APIs then release the key so that the client can correct it.
  if (isEqual || before.answer === "refusal") return null;
  return shownBy([before, request], {
    kind: "changed-request",
    message: "the client changed its request and kept the key, so the API cannot replay the response",
    expected: "the same request in every attempt",
    actual: changeIn(before, request),
    repair:
      "Build the body once, and store it with the key. If the API does not compare this field, list it under `ignore` in the client file.",
  });
}

function changeIn({ fields: one }: ClientRequest, { fields: other }: ClientRequest): string {
  const changed = Object.keys({ ...one, ...other }).filter((pointer) => pointer && one[pointer] !== other[pointer]);
  return changed.length === 0 ? "another path, query, or body" : `another value at ${changed.join(", ")}`;
}
