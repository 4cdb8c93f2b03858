import { describe, expect, test } from "vitest";
import { type Case, NO_KEY, playPhase, RUNS_AGAIN } from "./stand-in-route.ts";

const refused = (...steps: string[]) => steps.map((one) => `write-refused @${one}`);

describe("errors", () => {
  const plain = refused("commit a", "select b", "insert b");
  const early = refused("select b hasDuplicate", "insert b hasDuplicate");
  const lost = ["reply-lost @commit a", "reply-lost @autocommit b"];
  const ofJob = ["call-failed @call a", "reply-lost @call a", ...refused("commit b"), "reply-lost @commit b"];
  const [OPEN, READS] = ["limit: an error at a write", "limit: an error at a read of SQLite"];
  const sqlite = (changes: string) => ({ steps: "", changes, running: { controls: { sqlite: {} } } });
  test.for<Case>([
    ["each step fails, also beside a duplicate, and each commit loses its reply", {}, [...plain, ...early, ...lost]],
    ["a request without a key gets the same errors", NO_KEY, [...plain, ...early, ...lost]],
    ["a request that may run again meets no duplicate", RUNS_AGAIN, [...plain, ...lost]],
    ["a scheduled task meets no duplicate", { facts: { isScheduled: true } }, [...plain, ...lost]],
    ["the calls and commits of a job fail too", { steps: "job, call a, commit b" }, ofJob],
    [
      "a shared job leaves the request its errors",
      { steps: "select c, job, call a, commit b", triesJob: false },
      [...refused("select c"), ...ofJob.map((one) => `shared-job: ${one}`)],
    ],
    [
      "each write that no step names stays open, except that of a log",
      {
        steps: "select b, insert a",
        changes: "insert public.a, insert b, update c, insert log",
        run: { records: ["log"] },
      },
      [...refused("select b", "insert a"), `${OPEN} to b`, `${OPEN} to c`],
    ],
    [
      "a trigger may write a table, but no file",
      { steps: "insert view", changes: "insert b, insert file:c" },
      [...refused("insert view"), "fails-with-statement: an error at a write to b", `${OPEN} to file:c`],
    ],
    [
      "the writes of an unobserved database stay open",
      { steps: "select a", changes: "insert a" },
      [...refused("select a"), OPEN, `${OPEN} to a`],
    ],
    [
      "each verb on each table of SQLite fails, and its reads stay open",
      sqlite("insert a, insert a, update a, delete b"),
      [...refused("insert a", "update a", "delete b"), READS],
    ],
    [
      "SQLite gets its errors beside calls and other stores",
      { ...sqlite("insert a, call b, insert redis:c"), steps: "insert redis:c, call b" },
      [...refused("insert a", "insert redis:c"), "call-failed @call b", "reply-lost @call b", READS],
    ],
    [
      "a replaced row of SQLite may be an update",
      sqlite("delete a, insert a"),
      [...refused("delete a?", "update a?", "insert a?"), READS],
    ],
    [
      "a replaced row stays open if no guess is reached",
      { ...sqlite("delete a, insert a"), run: { try: () => null } },
      [READS, "limit: write-refused @delete a", `${OPEN} to a`],
    ],
  ])("%s", async ([, sketch, lines]) => {
    expect(
      (await playPhase("errors", { steps: "commit a, select b, insert b, autocommit b", ...sketch })).lines,
    ).toEqual(lines);
  });
});

describe("deadlocks", () => {
  const [a, b, d, e] = ["deadlock @lock a", "deadlock @update b", "deadlock @update d", "deadlock @update e"];
  test.for<Case>([
    ["each lock gets one, also with --quick", {}, [a, b, d, e]],
    ["a shared job gets none", { triesJob: false }, [a, b, d, `shared-job: ${e}`]],
  ])("%s", async ([, sketch, lines]) => {
    expect(
      (
        await playPhase("deadlocks", {
          steps: "lock a, update b, call c, update d, commit d, job, update e",
          ...sketch,
        })
      ).lines,
    ).toEqual(lines);
  });
});

describe("lost responses", () => {
  test.for<Case>([
    ["a response gets lost on a link", { running: { clientLinks: [{}] } }, ["response-lost @response A"]],
    ["lost-response-as-repeat holds without a link", {}, ["lost-response-as-repeat: response-lost @response A"]],
  ])("%s", async ([, sketch, lines]) => {
    expect((await playPhase("lost responses", { steps: "commit a", ...sketch })).lines).toEqual(lines);
  });
});
