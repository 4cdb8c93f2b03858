/** Decides whether `init` writes journeys or operations, and which test commands the journeys run. */
import { parse, relative, resolve } from "node:path";
import { shellWord } from "../../core/shell-word.ts";
import type { Written } from "../../http/samples/sample.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import type { Arguments } from "../arguments.ts";
import { type InitOptions, SQLITE } from "../options.ts";
import { MONGO } from "../project/databases/mongo-server.ts";
import type { Given } from "../proposal/proposal.ts";
import { allowedIn, STORE_ADDRESS } from "../start/sandbox.ts";

const FIXED_STORE = /^(jdbc:)?(postgres|mysql|mariadb|redis|mongodb)[\w+]*:\/\/(?!.*(\$\{(?!env:)|\.invalid))/;

/** A file with operations or callers gets more operations, and so does a recording from which options choose. */
export function wantsJourneys({ traffic, partial }: Arguments, options: InitOptions): boolean {
  const { operations, request, header, keyHeader, keyField } = options;
  if (operations || (traffic !== null && (request ?? header ?? keyHeader ?? keyField) !== undefined)) return false;
  const has = (key: string): boolean => partial?.value[key] !== undefined;
  return options.record || has("journeys") || !["operations", "deliveries", "callers"].some(has);
}

/**
 * Whether the service uses a store that the run does not manage. A journey restores stores before each trial, and must
 * never do that to the user's own store.
 */
export function hasForeignStore({ place }: Pick<Given, "place">, { database = "" }: InitOptions): boolean {
  const start = mapIn(place, ["start"]);
  return (
    valueIn(start, ["beside", MONGO.name]) !== undefined ||
    database.startsWith(`${SQLITE}/`) ||
    allowedIn(start["sandbox"]).some((address) => STORE_ADDRESS.test(address)) ||
    (!("compose" in start) && Object.values(mapIn(start, ["env"])).some((value) => FIXED_STORE.test(String(value))))
  );
}

export function runsTest(journey: unknown): boolean {
  return (valueIn(journey, ["command"]) ?? valueIn(journey, ["suite"])) !== undefined;
}

/**
 * The journeys of the user's file, plus the journey for `--record-command`. Without that option, `--record-variable`
 * and `--record-port` apply to the tests that the file names.
 */
export function journeysOf(given: Given, options: InitOptions): Written {
  const { recordCommand, recordVariable } = options;
  const own = mapIn(given.own, ["journeys"]);
  const port = isByHand(options) ? 0 : Number(options.recordPort ?? 0);
  const address = { ...(recordVariable && { urlVariable: recordVariable }), ...(port > 0 && { port }) };
  const withAddress = (one: unknown) => (runsTest(one) ? { ...mapIn(one, []), ...address } : one);
  if (recordCommand === undefined)
    return Object.fromEntries(Object.entries(own).map(([name, one]) => [name, withAddress(one)]));
  // The user typed the command for the current folder, but a journey runs in the service's folder.
  const back = relative(serviceFolder(given), ".");
  const command = back === "" ? recordCommand : `cd ${shellWord(back)} && ${recordCommand}`;
  const script = recordCommand
    .split(/[\s"']+/)
    .findLast((word) => /^(?!-|(.*\/)?manage\.py$).*\w\.[a-z]{1,4}$/.test(word));
  if (Object.keys(own).some((one) => valueIn(own, [one, "suite"]) === command)) return own;
  const name =
    Object.keys(own).find((one) => valueIn(own, [one, "command"]) === command) ??
    freeName(script ?? "test", (one) => Object.hasOwn(own, one));
  return { ...own, [name]: { ...mapIn(own, [name]), command, ...address } };
}

function serviceFolder({ directory = ".", place }: Given): string {
  return resolve(directory, String(valueIn(place, ["start", "directory"]) ?? "."));
}

/** Derives an unused journey name from a path: `smoke` for `test/smoke.spec.ts`, or `smoke-2` if `smoke` is taken. */
export function freeName(path: string, isTaken: (name: string) => boolean): string {
  const stem = /[a-z][\w-]*/i.exec(parse(path).name)?.[0] ?? "test";
  let name = stem;
  for (let number = 2; isTaken(name); number += 1) name = `${stem}-${number}`;
  return name;
}

/** Whether a person sends the recorded requests manually. */
export function isByHand({ record = false, recordCommand }: InitOptions): boolean {
  return record && recordCommand === undefined;
}
