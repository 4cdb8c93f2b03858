// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { studioTarget } from "../../../dev/testing/studio-target.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";

const CLIENT = `const post = (path, body = {}) => fetch(process.env.IDEMPROOF_URL + path,
  { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json" } }).then((one) => one.json());
const { n } = await post("/owners/" + (await post("/owners")).id + "/open");`;

test.for([
  ["takes its id from a response", "const b = n;", undefined],
  ["silently expects the id 1", "const b = 1;", "request 3 may expect a fixed id in tickets"],
  ["asserts the id 1", "const b = n; if (n !== 1) process.exit(1);", "it failed with other ids"],
])(
  "the steps belong to the ticket, and not to its owner or its part, if the test %s",
  { timeout: 200_000 },
  async ([, line, reason]) => {
    const workshop = studioTarget("", {}, "workshop");
    const journeys = { smoke: { command: "node smoke.mjs", environments: 1 } };
    const directory = await temporaryFiles({
      "target.yaml": JSON.stringify({ ...workshop, start: { ...workshop.start, replicas: 1 }, journeys }),
      "smoke.mjs": `${CLIENT} ${line} await post("/parts/fit", { a: 1, b }); await post("/close", { b });`,
    });
    const run = "run target.yaml --quick --verbose --update-routes --only same-fact --except race";
    const { stdout, stderr } = await idemproof(run.split(" "), { directory });
    expect(/gives by default, because ([^.]*)/.exec(stderr)?.[1], stdout + stderr).toBe(reason);
    expect(await readFile(join(directory, "smoke.routes.yaml"), "utf8")).toMatch(
      /tickets:\n +at first: \{ runs: \[fit\], refused: \[close\] \}\n +after fit: \{ runs: \[close\]/,
    );
  },
);
