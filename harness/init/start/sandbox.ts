/** Configures the sandbox for each start by `init`, and reports what it blocked. */
import { Failure, gotServerError, withGuess } from "../../core/fail.ts";
import type { Target } from "../../model/target/target.ts";
import { allowedBy } from "../../model/target/target-sandbox.ts";
import { sandboxNotes, withBlocks } from "../../service/sandbox/blocks.ts";
import { isLoopback } from "../../service/sandbox/policy.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { FailedTest } from "../journeys/test-run.ts";
import type { InitOptions } from "../options.ts";
import { upperName } from "../project/settings/env-values.ts";
import { isShownAddress } from "../project/settings/variables.ts";
import { bareTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import { causesOf } from "../recovery/lead.ts";

const MOCK_URL = /\b(?:https?|wss?|smtps?|grpc):\/\/(?:[^\s/@]*@)?([\w.-]+:\d+|\[::1\]:\d+)/g;
export const STORE_ADDRESS = /:(543\d|330[6-9]|63(79|80)|27017)$|\.(db|sqlite3?)$/;
const WITH_INIT =
  "  init writes that line for --allow <address>. If you allow the service's only database, also add --skip-database-check";

/** The value of `start.sandbox`. `own` is its value in the user's partial file. */
export function sandboxOf(options: InitOptions, own: unknown): unknown {
  const { allow = [] } = options;
  const wrong = allow.find((entry) => allowedBy(entry) === null);
  if (wrong !== undefined) {
    const expected = "an address with a port such as localhost:9080, or a path with a slash such as ./test.db";
    throw new Failure("usage", `--allow: found ${wrong || "nothing"}, expected ${expected}`);
  }
  const added = [...allow, ...namedMocks(options)];
  return added.length === 0 ? own || true : { ...mapIn(own, []), allow: [...new Set([...allowedIn(own), ...added])] };
}

/**
 * The local addresses in `--env` and `--start`. Excludes display-only addresses such as a CORS origin, where the
 * developer's own server runs.
 */
export function namedMocks({ env = [], start = "" }: InitOptions): readonly string[] {
  const called = [...env, ...start.split(/\s+/)].filter(
    (word) => !isShownAddress(upperName(/^([\w-]+)=/.exec(word)?.[1] ?? "")),
  );
  return [...called.join(" ").matchAll(MOCK_URL)].map(([, address = ""]) => address).filter(isLocal);
}

function isLocal(address: string): boolean {
  return isLoopback(address.replaceAll(/:\d+$|[[\]]/g, ""));
}

/** Returns a note about the addresses that the sandbox allows only because `--env` or `--start` names them. */
export function openingNote(options: InitOptions, own: unknown): string | undefined {
  const asked = [...(options.allow ?? []), ...allowedIn(own)];
  const opened = [...new Set(namedMocks(options))].filter((one) => !asked.includes(one));
  if (opened.length === 0) return undefined;
  return `the sandbox is open to ${opened.join(" and ")}, which --env or --start names. Tests may change data there, so remove each address that is not a mock from start.sandbox.allow`;
}

export function allowedIn(sandbox: unknown): readonly string[] {
  return [valueIn(sandbox, ["allow"]) ?? []].flat().map(String);
}

/** Notes on what the sandbox blocked, for a service that worked anyway. */
export function blockNotes(given: Given): readonly string[] {
  const target = startedTarget(given);
  return target === null ? [] : sandboxNotes(target);
}

/** Adds the sandbox's blocks to the failure, in place of a guess at another cause. */
export async function withInitBlocks(cause: Failure, given: Given): Promise<Failure> {
  const target = startedTarget(given);
  if (target === null) return cause;
  const ofService = new Failure(cause.code, cause.wording, { cause, service: { at: "request" } });
  const whole = (await withBlocks(ofService, target)) as Failure;
  // If no request was recorded, the test used a hard-coded address. Do not advise allowing that in the sandbox.
  const isSilent = causesOf(cause).some((one) => one instanceof FailedTest && one.requests.length === 0);
  if (isSilent && whole.blocks.every(({ subject }) => isLocal(subject) && !STORE_ADDRESS.test(subject))) return cause;
  if (sandboxNotes(target).length === 0) return whole;
  const shown = gotServerError(whole) ? withGuess(whole) : whole;
  const hints = overrideHint(whole);
  const ways = [...whole.ways, ...hints];
  return new Failure(cause.code, (guess) => [shown.wording(guess), ...hints, WITH_INIT].join("\n"), {
    cause: shown,
    ways,
  });
}

/** A hint for a service that may let its env file override a variable of the run. */
function overrideHint({ blocks }: Failure): readonly string[] {
  const [file] = blocks.flatMap(({ places }) => /^[\w./-]*\.env[\w.-]*/.exec(places[0] ?? "") ?? []);
  if (file === undefined) return [];
  return [
    `  If start.env has that variable already, the service lets ${file} override it: load the file without overriding, or move it away`,
  ];
}

export function startedTarget(given: Given): Target | null {
  const start = mapIn(given.place, ["start"]);
  if (start["sandbox"] === undefined) return null;
  const place = { ...given.place, start: { ready: "GET /", ...start } };
  try {
    return bareTarget({ ...given, place, own: {}, caller: {} });
  } catch (error) {
    // An invalid file cannot have started anything.
    if (error instanceof Failure) return null;
    throw error;
  }
}
