/**
 * postgres.js is an ES module, so its loading cannot be intercepted. Its queries are promises, so their class is
 * patched at the first query.
 */
const { note }: import("./notes.cts").Exports = require("./notes.cjs");
const { after }: import("./patch.cts").Exports = require("./patch.cjs");

const classes = new WeakSet<object>();
const queries = new WeakSet<object>();

function patchClassOf(promise: object): void {
  const prototype = Object.getPrototypeOf(promise);
  if (prototype.constructor.name !== "Query" || classes.has(prototype)) return;
  classes.add(prototype);
  after(prototype, "handle", (_, __, query) => {
    if (queries.has(query)) return;
    queries.add(query);
    // For a query with fragments, this text differs from the sent one, so it gets no source line.
    note("postgres", () => (query["strings"] as string[]).reduce((text, part, at) => `${text}$${at}${part}`));
  });
}

const exported = { patchClassOf };
export type Exports = typeof exported;
module.exports = exported;
