import { expect, test } from "vitest";
import { tryLastAllowed, tryOtherObjects } from "../../../journeys/trials/columns/races/limit-trials.ts";
import { type Call, KEY, QUICK, racesOf, routeIn, type World } from "./route.ts";

/** Builds a team with 20 seeded admins, of whom `least` must remain. */
function team(cells: { role: string } | undefined, least = 3): World {
  const join: Call = {
    path: "/members",
    key: KEY,
    sql: "insert members, commit members",
    handle: (store) => store.insert("members", { role: "admin" }),
  };
  const leave: Call = {
    path: "/members/21/leave",
    sql: "select count(*) from members, update members, commit members",
    handle: (store, { id }) =>
      store.rows("members").filter(({ role }) => role === "admin").length > least
        ? store.replace("members", id, cells)
        : 409,
  };
  return { seed: { members: Array(20).fill({ role: "admin" }) }, calls: [join, leave] };
}

test.for<[string, World, string[]]>([
  ["updates race at a minimum of rows", team({ role: "guest" }), ["with 18 other rows of members changed alike"]],
  ["deletes race at a minimum of rows", team(undefined), ["with 18 other rows of members deleted"]],
  ["rows without a minimum get no such race", team(undefined, 0), []],
  [
    "counted rows that cannot be deleted stay open",
    { ...team(undefined), edit: () => "refused" },
    ["open: a limit on the remaining rows"],
  ],
])("%s", async ([, world, races]) => {
  const all = await racesOf(tryOtherObjects, world);
  expect(all.filter((one) => /(other|remaining) rows/.test(one))).toEqual(
    races.map((one) => expect.stringContaining(one)),
  );
});

test.for<[string, (names: string[]) => string, (text: string) => string[]]>([
  ["tags", (names) => `{${names}}`, (text) => text.match(/\w+/g) ?? []],
  ["tags", JSON.stringify, JSON.parse],
  [
    "tags/all",
    (names) => JSON.stringify({ all: names.map((name) => ({ name, kind: "tag" })) }),
    (text) => JSON.parse(text).all.flatMap(({ name, kind }: Record<string, string>) => (kind === "tag" ? name : [])),
  ],
])("requests race for the last place in a list of distinct items (%#)", async ([list, write, read]) => {
  const handle: Call["handle"] = (store, { name }) => {
    const names = new Set(read(store.rows("posts")[0]?.["tags"] ?? ""));
    return names.size >= 25 || names.has(name) ? 409 : store.replace("posts", 1, { tags: write([...names, name]) });
  };
  const call = {
    path: "/tags",
    key: KEY,
    body: { name: "winter01" },
    sql: "select posts, update posts, commit posts",
    handle,
  };
  const { route, tried } = routeIn({ seed: { posts: [{ tags: write([]) }] }, calls: [call] });
  // Simulate a judge that does not count a changed text in one cell as a second effect.
  Object.assign(route.run.judge, { runsAgain: () => false });
  await tryLastAllowed(route, QUICK, [route]);
  expect([...new Set(tried.map(({ story }) => story))]).toEqual([
    `when there was room for one, with posts.${list}/(length) set to 24`,
  ]);
});
