import { expect, test } from "vitest";
import { clientSketch, LOST } from "../../dev/testing/client-sketch.ts";
import { ROUTES_MAX } from "../../model/client/client-history.ts";
import { judgeClient } from "./judge-client.ts";

function notesWith(routeCount: number): readonly string[] {
  const sent = Array.from({ length: routeCount }, (_, at) => ({ route: `POST /r${at + 1}`, key: `key-${at}` }));
  const faulty = sent.flatMap((one, at) => (at < ROUTES_MAX ? [{ ...one, ...LOST }, one] : one));
  const history = clientSketch([{ sent }, { sent: faulty }]);
  const rounds = history.rounds.slice(2).map((round, at) => (at === 0 ? { ...round, scenario: "undisturbed" } : round));
  return judgeClient({ ...history, rounds }).notes.filter((note) => note.startsWith("not tested"));
}

test("a note names the routes that got no fault because the program has too many", () => {
  expect(notesWith(ROUTES_MAX + 2)).toEqual([expect.stringMatching(/: POST \/r6, POST \/r7$/)]);
  expect(notesWith(ROUTES_MAX)).toEqual([]);
});
