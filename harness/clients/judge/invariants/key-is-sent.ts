/** Without a key, the API cannot tell a retry from a new operation. */
import type { ClientFacts, ClientRequest } from "../../../model/client/client-history.ts";
import { verdictOf } from "../../../model/run/invariant.ts";
import { type ClientInvariant, placeText, shownBy } from "../client-invariant.ts";
import { effectsOf } from "../operations.ts";

export const keyIsSent: ClientInvariant = {
  id: "key-is-sent",
  level: "must",
  statement: "Every request and retry has a key that the API accepts.",
  check({ run, operations }) {
    const violations = operations.flatMap((operation) => {
      const wrong = operation.requests.find(({ key, isMalformed }) => !key || isMalformed);
      if (wrong === undefined) return [];
      const isTwice = !wrong.key && effectsOf(operation) > 1;
      return shownBy(operation.requests, {
        kind: "no-usable-key",
        message: `${wrong.route} was sent ${wrong.key ? "with a key that the API does not accept" : "without a key"}`,
        expected: `a key at ${placeText(run.key)}`,
        actual: wrong.key === null ? "no key" : JSON.stringify(wrong.key),
        ...(isTwice && { harm: "twice" }),
        repair: repairOf(wrong, run),
      });
    });
    return verdictOf(operations.length, violations, "the client sent no operation");
  },
};

function repairOf({ key, keyElsewhere }: ClientRequest, { contract }: ClientFacts): string {
  const { format, maxLength } = contract.key;
  if (key) return `Use a random UUID. The contract has the format ${format}, and its longest key is ${maxLength}.`;
  if (keyElsewhere)
    return `If the API takes its key there, write \`key: ${placeText(keyElsewhere)}\` into the client file.`;
  return "Send a random key with every attempt. If this request needs none, as for a token, list it under `paths` in the client file.";
}
