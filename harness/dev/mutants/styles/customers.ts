/** Lets two customers go through a smoke test, one after the other or step by step. */
import { withTexts } from "../mutations.ts";
import type { Files } from "../service.ts";

export const CUSTOMER_ORDERS = {
  "in-turn": 'await import("./first.mjs");\nawait import("./second.mjs");\n',
  // Static imports begin in their order, and do not wait for each other.
  interleaved: 'import "./one-by-one.mjs";\nimport "./first.mjs";\nimport "./second.mjs";\n',
};

const ONE_BY_ONE = `const direct = fetch;
let last = Promise.resolve();
globalThis.fetch = (...all) => (last = last.then(async () => {
  const reply = await direct(...all);
  await reply.clone().text();
  return reply;
}));
`;

/** `edits` turn the test into that of the second customer. */
export function withTwoCustomers(files: Files, order: keyof typeof CUSTOMER_ORDERS, edits: Files): Files {
  const test = files["smoke.mjs"] ?? "";
  return {
    ...files,
    "first.mjs": test,
    "second.mjs": withTexts(test, edits, "smoke.mjs"),
    "one-by-one.mjs": ONE_BY_ONE,
    "smoke.mjs": CUSTOMER_ORDERS[order],
  };
}
