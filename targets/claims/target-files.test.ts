import { join } from "node:path";
import { expect, test } from "vitest";
import { shippedTargets } from "../../harness/api/target/targets.ts";
import { readTarget } from "../../harness/target-file/target-file.ts";

/** The build does not copy target files, so they are read from the sources. */
const TARGETS = join(import.meta.dirname, "..", "..", "..", "targets");

const { file: whole } = await readTarget(join(TARGETS, "reference"));
/** Only the reference's own file has an operation with a setup. */
const { capture: _, ...withoutSetup } = whole.operations;
const reference = { ...whole, operations: withoutSetup };
const claims = (await shippedTargets()).filter(({ kind }) => kind === "claims");

test("there are three", () => {
  expect(claims.map(({ id }) => id)).toEqual(["insert-and-catch", "select-for-update-first", "serializable-and-retry"]);
});

test.each(claims)("the file of $id differs from the reference only in its name and commands", async ({ id, path }) => {
  const { file } = await readTarget(path);
  const start = {
    ...reference.start,
    command: `exec node ../../../dist/targets/claims/${id}/server.js`,
    beside: { reconciler: "exec node ../../../dist/targets/reference/reconciler.js" },
  };
  expect(file).toEqual({ ...reference, name: id, start });
});

test("unbounded.yaml differs from the reference only in its name and the size of its cleanup batches", async () => {
  const { file } = await readTarget(join(TARGETS, "reference", "unbounded.yaml"));
  const start = { ...reference.start, env: { ...reference.start?.env, CLEAN_UP_BATCH_ROWS: "0" } };
  expect(file).toEqual({ ...reference, name: "reference-unbounded", start });
});

test("one-transaction.yaml differs from the reference only in its name, mode, connections, cleanup, and one phase", async () => {
  const { file } = await readTarget(join(TARGETS, "reference", "one-transaction.yaml"));
  const { "create-order": order, "create-refund": refund, ...others } = reference.operations;
  const env = { WAY: "one-transaction", POOL_SIZE: "25", CLEAN_UP_EVERY_MS: "60000" };
  const start = { ...reference.start, env: { ...reference.start?.env, ...env } };
  const withoutTakeover = (operation: typeof order) => ({
    ...operation,
    failpoints: {
      ...operation?.failpoints,
      phases: operation?.failpoints?.phases.filter((phase) => phase !== "taking-over"),
    },
  });
  const operations = { "create-order": withoutTakeover(order), "create-refund": withoutTakeover(refund), ...others };
  expect(file).toEqual({ ...reference, name: "reference-one-transaction", start, operations });
});
