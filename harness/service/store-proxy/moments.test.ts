import { expect, test } from "vitest";
import { readCommand } from "../stores/redis/command.ts";
import { type Moments, momentsOfFirstUse, momentsOfReplay, momentsOfTakeover, type SeenStatement } from "./moments.ts";
import { readStatement } from "./statement.ts";

const CLAIM = "insert into keys (key) values ($1)";
const EFFECT = "insert into ledger (reference) values ($1)";
const COMPLETION = "update keys set answer = $1 where key = $2";
const SET: SeenStatement = {
  name: "set key",
  statement: readCommand(["set", "key", "value"]),
  hasKey: true,
  isPublished: true,
  isSplitCommit: false,
};

function seen(...texts: readonly string[]): readonly SeenStatement[] {
  let lastWrite = "";
  return texts.map((text) => {
    const statement = readStatement(text);
    if (statement.kind === "write") lastWrite = text;
    const isPublished = text === "commit";
    return {
      name: isPublished ? `commit of ${lastWrite}` : text,
      statement,
      hasKey: text !== EFFECT,
      isPublished,
      isSplitCommit: false,
    };
  });
}

function words(moments: Moments): Record<string, string> {
  return Object.fromEntries([...moments].map(([phase, moment]) => [phase, moment.words]));
}

test("a claim with a commit of its own is followed by every phase", () => {
  const moments = momentsOfFirstUse(seen(CLAIM, "commit", EFFECT, COMPLETION, "commit"), ["ledger"]);
  expect(words(moments)).toEqual({
    "before-claim": "before `insert into keys`",
    claimed: "after the commit of `insert into keys`",
    "before-effect": "before `insert into ledger`",
    "before-completion": "before `update keys`",
    "before-commit": "before the commit of `update keys`",
    committed: "after the commit of `update keys`",
  });
});

test("in a single transaction the key is claimed after the first write", () => {
  const moments = momentsOfFirstUse(seen(CLAIM, EFFECT, "commit"), ["ledger"]);
  expect(words(moments)).toMatchObject({
    claimed: "after `insert into keys`",
    "before-commit": "before the commit of `insert into ledger`",
  });
  expect(moments.has("before-completion")).toBe(false);
});

test("a service that keeps its keys elsewhere has claimed them before its first write", () => {
  const moments = momentsOfFirstUse(seen(EFFECT, "commit"), ["ledger"]);
  expect(words(moments)).toEqual({
    claimed: "before `insert into ledger`",
    "before-commit": "before the commit of `insert into ledger`",
    committed: "after the commit of `insert into ledger`",
  });
});

test("a replay that reads nothing here has no phase", () => {
  expect(words(momentsOfReplay(seen("select answer from keys where key = $1")))).toEqual({
    replaying: "before `select … from keys`",
  });
  expect(momentsOfReplay([]).size).toBe(0);
});

test("a takeover begins with the first write that no first use makes", () => {
  const takeOver = "update keys set holder = $1 where key = $2 and lease < now()";
  const firstUse = seen(CLAIM, "commit", EFFECT, "commit");
  expect(words(momentsOfTakeover(seen(CLAIM, takeOver, "commit"), firstUse))).toEqual({
    "taking-over": "before `update keys`",
  });
  // One statement can claim a key and take it over.
  expect(words(momentsOfTakeover(firstUse, firstUse))).toEqual({ "taking-over": "before `insert into keys`" });
});

test("a claim in Redis is held at the effect, so that other requests can use the connection to Redis", () => {
  const moments = momentsOfFirstUse([SET, ...seen(EFFECT, "commit")], ["ledger"]);
  expect(moments.get("claimed")?.words).toBe("before `insert into ledger`");
});

test("a key in Redis is completed after the commit of the effect, and the phases say so", () => {
  const moments = momentsOfFirstUse([SET, ...seen(EFFECT, "commit"), SET], ["ledger"]);
  expect([...moments.keys()].slice(-3)).toEqual(["before-commit", "before-completion", "committed"]);
});
