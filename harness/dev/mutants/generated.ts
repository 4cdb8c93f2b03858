/** Turns the generated services of `../shapes/` into mutants with a smoke test. The DEFECT setting is the mutation. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Axes, axesInWords } from "../shapes/axes.ts";
import { draw } from "../shapes/draw.ts";
import { blueprintOf } from "../shapes/service/blueprint.ts";
import { namerOf } from "../shapes/service/names.ts";
import type { Mutant } from "./mutant.ts";
import { CLIENT } from "./service.ts";

export const GENERATED = "generated";

/** The number of generated services. It is about the number of mutations of one service in `services/`. */
const COUNT = 24;
const USED_UP = "It ignores keys, but the first request uses up its object, so a repeat is refused.";
const UNSEEN_MAIL =
  "Its relay deletes each mail, and sends it nowhere. An extra or a lost job without an effect passes.";
const MAIN = pathToFileURL(join(import.meta.dirname, "..", "shapes", "service", "main.js"));
const COMMANDS = { migrate: "node server.mjs migrate", start: "exec node server.mjs serve" };
const DATABASES = { postgres: "${postgres}", mysql: "${mysql}", sqlite: "${scratch}/app.db" };

export function generatedNames(seed: number): readonly string[] {
  return Array.from({ length: COUNT }, (_, index) => `${GENERATED}/${seed}-${index + 1}`);
}

/** `choice` is a seed and a number, such as `7-3`. */
export function generatedMutant(choice: string): Mutant {
  const [, seed, number = 0] = /^(\d+)-(\d{1,3})$/.exec(choice) ?? [];
  const axes = draw(Number(seed), Number(number), { SECOND: "none" }).at(-1);
  if (axes === undefined) throw new Error(`found ${choice}, expected a seed and a number, such as 7-3`);
  const { resource } = blueprintOf(axes).shape;
  const path = resource
    ? `\`${resource.path}/\${(await send("${resource.path}", { reference: user }, { user })).id}/${resource.action}\``
    : '"/orders"';
  const smoke = `import { send } from "./client.mjs";
for (const [user, amount] of [["alice", 1999], ["bob", 450]])
  await send(${path}, { amount, currency: "usd", reference: user }, { user, hasKey: true });
`;
  const env = {
    AXES: axesInWords({ ...axes, WORKER: axes.WORKER === "none" ? "none" : "replicas" }),
    DATABASE: DATABASES[axes.STORE],
    ENVIRONMENT: "${scratch}",
    ...(["cache", "rate-limit", "lock"].includes(axes.CLUTTER) && { REDIS: "${redis}" }),
  };
  return {
    name: `${GENERATED}/${choice}`,
    does: env.AXES.replaceAll(/,(?!DEFECT)\w+=none/g, ""),
    service: { ...COMMANDS, env, answers: answersFor(axes), effects: [] },
    files: { ...CLIENT, "smoke.mjs": smoke, "server.mjs": `import ${JSON.stringify(MAIN)};\n` },
    harmless:
      axes.DEFECT === "none" ? "The service is correct." : axes.DEFECT === "no-keys" && resource ? USED_UP : undefined,
    missed: axes.SIDE === "mail" && axes.DEFECT.startsWith("side-") ? UNSEEN_MAIL : undefined,
  };
}

/** The settings that suppress two false failures, which docs/reference/limits.md describes. */
function answersFor({ NOISE, NAMES, SHAPE, MECHANISM }: Axes): Mutant["service"]["answers"] {
  const hasUnknownLog = NOISE === "request-log" && NAMES === "opaque";
  const takesNextFreeRow = MECHANISM === "lease" && (SHAPE === "voucher" || SHAPE === "status");
  return {
    ...(hasUnknownLog && { "tables.ignore": [namerOf(NAMES)("{request_log}")] }),
    ...(takesNextFreeRow && { "journeys.smoke.pauseMs": 0 }),
  };
}
