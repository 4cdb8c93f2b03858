/** Rules for how the lab reaches a target: it starts the target, or the target is already running. */
import { kindOf, namesIn, REPLICA_NAMES } from "../core/placeholder.ts";
import { STORES } from "../stores/list.ts";
import { withoutKeyLayer } from "./baseline-rule.ts";
import { takesOnlyMessages } from "./deliveries.ts";
import { isMap, type Json, valueIn } from "./file-value.ts";
import { found, type Mistake } from "./mistake.ts";
import { nearestName, suggestion } from "./nearest-name.ts";
import { namesGivenToReplicas, type StartText, startTexts } from "./start-texts.ts";

const STORE_NAMES = STORES.map(({ id }) => id);
const LAB_NAMES = [...REPLICA_NAMES, ...STORE_NAMES, "amqp", "processor", "failpoints"];

export function startRules(file: Json): readonly Mistake[] {
  return [
    ...startOrUrls(file),
    ...startTexts(file).flatMap(unknownLabNames),
    ...port(file),
    ...ready(file),
    ...http2Port(file),
    ...withoutKeyLayer(file, ["start", "baseline"], ["command", "env"]),
  ];
}

function startOrUrls(file: Json): readonly Mistake[] {
  const { start, urls } = file;
  if ((start === undefined) !== (urls === undefined)) return [];
  const isMisspelt = Object.keys(file).some((name) => nearestName(name, ["start", "urls"]) !== undefined);
  if (start === undefined && isMisspelt) return [];
  const amount = start === undefined ? "neither `start` nor `urls`" : "both `start` and `urls`";
  const expected = "`start` (the lab starts the target) or `urls` (it is already running)";
  return [{ path: start === undefined ? [] : ["urls"], problem: `found ${amount}, expected ${expected}` }];
}

/** The target would receive a `${…}` that the lab does not replace as it stands. */
function unknownLabNames({ path, text, isCommand }: StartText): readonly Mistake[] {
  const known = LAB_NAMES.map((name) => `\${${name}}`).join(", ");
  return namesIn(text).flatMap((name): readonly Mistake[] => {
    if (!LAB_NAMES.includes(name) && !STORE_NAMES.includes(kindOf(name))) {
      const shell = isCommand ? `; for a variable of the shell write $${name}` : "";
      const hint = `${suggestion(name, LAB_NAMES)}${shell}`;
      return [{ path, problem: `found \${${name}}, which the lab does not provide, expected one of ${known}${hint}` }];
    }
    if (path[1] !== "prepare" || !REPLICA_NAMES.includes(name)) return [];
    const problem = `found \${${name}}, which only replicas have, expected only names of databases such as \${postgres} here`;
    return [{ path, problem }];
  });
}

/** No request is sent to a target that only takes messages from queues. */
function isConsumer(file: Json): boolean {
  return file["operations"] === undefined && takesOnlyMessages(file);
}

function ready(file: Json): readonly Mistake[] {
  const { start } = file;
  if (!isMap(start) || start["ready"] !== undefined || isConsumer(file)) return [];
  if (Object.keys(start).some((name) => nearestName(name, ["ready"]) !== undefined)) return [];
  const problem = "found no `ready`, expected a request that a replica answers with a 2xx, such as GET /health";
  return [{ path: ["start"], isName: true, problem }];
}

function port(file: Json): readonly Mistake[] {
  const isStarted = typeof valueIn(file, ["start", "command"]) === "string";
  if (!isStarted || namesGivenToReplicas(file).has("port")) return [];
  if (isConsumer(file) && valueIn(file, ["start", "ready"]) === undefined) return [];
  const problem = "found no ${port} in env or command, expected it there: the lab sends its requests to that port";
  return [{ path: ["start"], isName: true, problem }];
}

function http2Port(file: Json): readonly Mistake[] {
  const { http2 } = file;
  if (http2 === undefined) return [];
  const isLabs = http2 === "${http2Port}";
  const problemIs = (problem: string): readonly Mistake[] => [{ path: ["http2"], problem }];
  if (!isMap(file["start"])) {
    return isLabs ? problemIs("found ${http2Port}, expected URLs: the lab does not start this target") : [];
  }
  if (!isLabs) return problemIs(`found ${found(http2)}, expected \${http2Port}: the lab starts this target`);
  if (namesGivenToReplicas(file).has("http2Port")) return [];
  return problemIs(
    "found no ${http2Port} in start.env or start.command, expected it there: the target must listen on that port too",
  );
}
