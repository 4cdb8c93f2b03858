/** postgres.js is an ES module, whose loading cannot be heard. Its queries are promises, so the first one shows their class. */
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
    // A query with fragments gets another text, and so no line.
    note("postgres", () => (query["strings"] as string[]).reduce((text, part, at) => `${text}$${at}${part}`));
  });
}

const exported = { patchClassOf };
export type Exports = typeof exported;
module.exports = exported;
