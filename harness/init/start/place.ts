/**
 * Decides where the service is: `start` or `urls`. Options override a partial target file, which overrides what `init`
 * detected.
 */
import { dirname, relative, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { Failure } from "../../core/fail.ts";
import { kindOf, namesIn } from "../../core/placeholder.ts";
import type { Written } from "../../http/samples/sample.ts";
import { GUESSED_BODY } from "../../model/target/target-dependencies.ts";
import { SQL_STORES } from "../../service/stores/list.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { ASSUMED_POSTGRES, hasAssumedPostgres } from "../draft-marks.ts";
import { type InitOptions, readyMsOf } from "../options.ts";
import type { PartialFile } from "../partial.ts";
import { dependenciesIn, STRIPE_BY_HOST, standInFor } from "../project/dependencies.ts";
import { peerDocument } from "../project/peer-documents.ts";
import { withRaisedLimit } from "../project/settings/own-limiter.ts";
import type { Given } from "../proposal/proposal.ts";
import { allowedIn, openingNote, sandboxOf } from "./sandbox.ts";
import type { Service } from "./service.ts";

/**
 * The start timeout. Real applications on a busy machine need more than the default. A replica that exits is still
 * noticed at once.
 */
export const READY_MS = 120_000;
const REASONS = {
  "start/built": "install runs only if a source is newer than this file",
  "start/readyMs": "for a slow start",
  "start/sandbox": "the commands cannot reach your own servers, or change your data",
  "start/env/DATABASE_URL": "the address of a new database in each run",
  "start/files/idemproof_settings.py": "your settings, with a database of the run",
  "start/env/LISTEN_ADDRESS": "instead of the fixed port",
  "start/files/redis.cjs": "replaces the fixed address of Redis",
  "start/files/rate-limit.cjs": "switches the rate limit off, because a run sends many requests",
  "start/env/RATELIMIT_ENABLED": "a run sends many requests",
  "start/files/sitecustomize.py": "replaces the fixed address of Redis",
  "start/files/mysql-port.cjs": "replaces the usual port of MySQL",
  "start/files/postgres-port.cjs": "replaces the usual port of PostgreSQL",
};

const PARTLY_OPEN = "commands can reach these. Only install can reach your other servers and files";
const RAISES_LIMIT = "raises the rate limit in a copy, because a run sends many requests";

export interface Place
  extends Pick<
    Given,
    "place" | "reasons" | "workers" | "isPostgresAssumed" | "isDatabaseUrlGiven" | "plain" | "chosen"
  > {
  /** The error message if the service must not be started. */
  readonly problem?: string | undefined;
}

/**
 * Returns null if nothing names a service. `output` is the file to write.
 */
export function placeOf(
  options: InitOptions,
  partial: PartialFile | null,
  service: Service | null,
  output: string,
): Place | null {
  const { urls } = partial?.value ?? {};
  if (service !== null && (options.url ?? urls) !== undefined)
    throw new Failure("usage", "found both a start command and URLs of a running service, expected one of them");
  if (options.url !== undefined && urls !== undefined)
    throw new Failure("usage", `found --url, and \`urls\` in ${partial?.path}, expected one of them`);
  if (service !== null) {
    const plain = service.plain && started(options, partial, service.plain, output);
    return { ...started(options, partial, service, output), ...(plain && { plain }) };
  }
  const idle = (
    ["migrate", "prepare", "worker", "ready", "readyTimeout", "env", "envFile", "dependency", "allow"] as const
  ).find((name) => options[name]);
  if (idle !== undefined)
    throw new Failure(
      "usage",
      `found --${idle.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)} without --start, expected --start too`,
    );
  const given = options.url ?? urls ?? (options.origin === undefined ? null : [options.origin]);
  return given === null ? null : { place: { urls: given } };
}

function started(options: InitOptions, partial: PartialFile | null, service: Service, output: string): Place {
  const { start: command, migrate, prepare, ready } = options;
  const { directory: _, env: __, ...own } = mapIn(partial?.value, ["start"]);
  const workers = (options.worker ?? []).map((one, at) => [at === 0 ? "worker" : `worker-${at + 1}`, one] as const);
  const beside = { ...mapIn({ ...service.steps, ...own }, ["beside"]), ...Object.fromEntries(workers) };
  const steps = {
    ...defined({ directory: directoryOf(partial, service, output), ...service.steps }),
    ...own,
    ...defined({ migrate, prepare, command: service.plain ? undefined : command, ready }),
    ...(workers.length > 0 && { beside }),
  };
  const given = { ...mapIn(partial?.value, ["start", "env"]), ...Object.fromEntries(pairsOf("env", options.env)) };
  const variables = service.variables.filter(({ name }) => !(name in given));
  const known = { ...Object.fromEntries(variables.map(({ name, value }) => [name, value])), ...given };
  const isProcess = !("compose" in steps);
  const isDrafted = hasAssumedPostgres(partial?.text) && !namesIn(JSON.stringify(steps)).includes("postgres");
  const isPostgresAssumed =
    isDrafted || (isProcess && assumesPostgres(options, partial, service, { ...steps, env: known }));
  const needsPort = isProcess && !namesIn(JSON.stringify([steps, known])).includes("port");
  const env = {
    ...(needsPort && { PORT: "${port}" }),
    ...(isPostgresAssumed && { DATABASE_URL: service.databaseUrl ?? "${postgres}" }),
    ...known,
  };
  const plain = {
    ...steps,
    ...(isProcess && { sandbox: sandboxOf(options, own["sandbox"]) }),
    ...(Object.keys(env).length > 0 && { env }),
    readyMs: readyMsOf(options) ?? own["readyMs"] ?? READY_MS,
  };
  const isFound = isProcess && (service.title ?? service.plain) !== undefined;
  const raised = isFound ? withRaisedLimit(plain, service.project.files) : null;
  const start = raised ?? plain;
  const ofLimit = Object.keys(mapIn(raised, ["files"])).filter((name) => name.endsWith(".sed"));
  const dependencies = {
    ...dependenciesOf(options, service, start, output),
    ...mapIn(partial?.value, ["dependencies"]),
  };
  const invented = Object.keys(dependencies).filter((name) =>
    isDeepStrictEqual(mapIn(dependencies, [name, "respond"]), { "POST /*": { body: GUESSED_BODY } }),
  );
  return {
    place: { start, ...(Object.keys(dependencies).length > 0 && { dependencies }) },
    reasons: {
      ...REASONS,
      ...(allowedIn(plain.sandbox).length > 0 && {
        "start/sandbox": openingNote(options, own["sandbox"]) ?? PARTLY_OPEN,
      }),
      ...Object.fromEntries(ofLimit.map((name) => [`start/files/${name}`, RAISES_LIMIT])),
      ...("DATABASE_URL" in given && { "start/env/DATABASE_URL": "from your file or --env" }),
      ...(isPostgresAssumed && { "start/env/DATABASE_URL": ASSUMED_POSTGRES }),
      ...Object.fromEntries(variables.flatMap(({ name, why }) => (why ? [[`start/env/${name}`, why]] : []))),
      ...Object.fromEntries(invented.map((name) => [`dependencies/${name}`, "a guess: write its real responses"])),
    },
    workers: [...new Set([...service.workers, ...workers.map(([name]) => name)])],
    chosen: {
      env: defined({ ...given, ...(isDrafted && { DATABASE_URL: undefined }) }),
      steps: defined({ migrate, prepare }),
      mocks: options.dependency ?? [],
    },
    isPostgresAssumed,
    isDatabaseUrlGiven: "DATABASE_URL" in given && !isPostgresAssumed,
    problem: service.problem,
  };
}

function defined(map: Written): Written {
  return Object.fromEntries(Object.entries(map).filter(([, value]) => value !== undefined));
}

/** The folder in which the user's commands run, relative to the output file. */
function directoryOf(partial: PartialFile | null, { steps, title }: Service, output: string): unknown {
  // The paths of a new proposal are already relative to the target file.
  if (title !== undefined || "compose" in steps) return undefined;
  const own = partial?.value["start"] === undefined ? null : partial;
  const { directory } = mapIn(own?.value, ["start"]);
  if (own !== null && dirname(resolve(output)) === dirname(resolve(own.path))) return directory;
  const folder = own === null ? process.cwd() : resolve(dirname(own.path), String(directory ?? "."));
  return relative(dirname(resolve(output)), folder) || (directory && ".");
}

function assumesPostgres(options: InitOptions, partial: PartialFile | null, service: Service, start: Written): boolean {
  const named = namesIn(JSON.stringify(start)).map(kindOf);
  const hasFile = JSON.stringify([options.database, partial?.value["effects"], start]).match(
    /sqlite:|\/app\.db|cd \$\{scratch/,
  );
  // A start given only by options still gets DATABASE_URL, even with `--env 'DB=${postgres}'`.
  const isComplete = partial?.value["start"] !== undefined || service.title !== undefined;
  const others = SQL_STORES.filter(({ id }) => id !== "postgres" || isComplete);
  return !("DATABASE_URL" in mapIn(start, ["env"])) && !hasFile && !others.some(({ id }) => named.includes(id));
}

function dependenciesOf(
  { dependency = [] }: InitOptions,
  { usesStripe, project }: Service,
  start: Written,
  output: string,
): Written {
  const used = dependenciesIn(start);
  const given = dependency.map((line) => {
    const [name = "", url] = line.split(/=(.*)/s);
    if (url !== undefined) return [name, { forward: url }];
    return [name, name === "stripe" && !(name in used) ? STRIPE_BY_HOST : standInFor(name)];
  });
  const all = { ...(usesStripe && { stripe: STRIPE_BY_HOST }), ...used, ...Object.fromEntries(given) };
  const documented = Object.keys(all).flatMap((name) => {
    const path = "respond" in mapIn(all, [name]) ? peerDocument(project.files, name) : undefined;
    return path === undefined
      ? []
      : [[name, { openapi: relative(dirname(resolve(output)), resolve(project.files.directory, path)) }]];
  });
  return { ...all, ...Object.fromEntries(documented) };
}

function pairsOf(option: string, lines: readonly string[] = []): readonly (readonly [string, string])[] {
  return lines.map((line) => {
    const at = line.indexOf("=");
    if (at < 1) throw new Failure("usage", `--${option}: found ${line}, expected NAME=value`);
    return [line.slice(0, at), line.slice(at + 1)];
  });
}
