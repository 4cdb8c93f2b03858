/** Finds, downloads, or builds a Toxiproxy server, and starts it. Without any, the error lists every way to get one. */
import { mkdir } from "node:fs/promises";
import { Failure, messageOf } from "../../core/fail.ts";
import { hostOf } from "../../core/host.ts";
import { cache } from "../machine/cache.ts";
import { ownEnvironment, type Reaper } from "../process/reaper.ts";
import type { ServerOptions } from "../server.ts";
import { build } from "./build.ts";
import { linksOf, OldServer, type Toxiproxy, versionAt } from "./client.ts";
import { imageIn, startInDocker, startOnlyInDocker } from "./docker.ts";
import { download, RELEASES, type Releases } from "./download.ts";
import { type Launch, launch, type StartContext } from "./launch.ts";
import { checkProgram } from "./program.ts";
import { cachedServer, TOXIPROXY_VERSION, type ToxiproxyServer } from "./server.ts";

const VARIABLE = "IDEMPROOF_TOXIPROXY_URL";
/**
 * The environment variable with the URL of a release mirror, for machines without GitHub access. The checksums must
 * still match.
 */
const RELEASES_VARIABLE = "IDEMPROOF_TOXIPROXY_RELEASES";

export interface ToxiproxyOptions extends ServerOptions {
  /** `embedded`, `container`, or the URL of a running server. Default: the URL in the environment, else `embedded`. */
  readonly choice?: string | undefined;
  /** Called with what the run waits for, for the progress line. */
  readonly onStep: (step: string) => void;
  /** Called when Toxiproxy must be downloaded or built, and then again with the progress. */
  readonly onFetch?: (state: string) => void;
  /** Resolves when the run cannot continue until Toxiproxy is available. */
  readonly awaited?: Promise<void>;
}

/** The environment variables and download source used to find Toxiproxy. Tests override them. */
export interface Surroundings {
  readonly env: Readonly<Record<string, string>>;
  readonly releases: Releases;
}

/** `logs` is the folder for the server's logs. */
export async function startToxiproxy(
  reaper: Reaper,
  logs: string,
  options: ToxiproxyOptions,
  surroundings: Surroundings = { env: ownEnvironment(), releases: RELEASES },
): Promise<Toxiproxy> {
  const { secrets, signal, onStep, onFetch, awaited } = options;
  const { env, releases } = surroundings;
  await mkdir(logs, { recursive: true });
  const context: StartContext = { reaper, logs, env, secrets, signal, onStep, onFetch, awaited };
  const url = env[RELEASES_VARIABLE]?.replace(/\/+$/, "") || releases.url;
  return linksOf(await serverFor(options.choice, context, { ...releases, url }));
}

function serverFor(choice: string | undefined, context: StartContext, releases: Releases): Promise<ToxiproxyServer> {
  const given = context.env[VARIABLE];
  if (choice === undefined && given) return givenServer(given, VARIABLE);
  switch (choice ?? "embedded") {
    case "embedded":
      return firstOf(waysTo(context, releases), context);
    case "container":
      return startOnlyInDocker(context);
    default:
      return givenServer(choice ?? "", "--toxiproxy");
  }
}

/**
 * Checks the URL of a running Toxiproxy. `source` names the option or variable that supplied it, for error messages.
 */
async function givenServer(text: string, source: string): Promise<ToxiproxyServer> {
  const url = /^https?:\/\//.test(text) && URL.canParse(text) ? new URL(text) : null;
  if (url === null || url.username !== "" || url.password !== "") {
    const also = source === VARIABLE ? "" : "embedded, container or ";
    throw new Failure("usage", `${source}: expected ${also}a URL such as http://127.0.0.1:8474, without a password`);
  }
  const base = url.origin + url.pathname.replace(/\/+$/, "");
  try {
    await versionAt(base);
  } catch (error) {
    throw new Failure("not-ready", `${source}: ${messageOf(error)}`, { cause: error });
  }
  const host = hostOf(url);
  const isHere = host === "localhost" || host === "::1" || host.startsWith("127.");
  // A remote Toxiproxy must listen on all interfaces, so that this machine can reach its proxies.
  return { url: base, listenHost: isHere ? "127.0.0.1" : "0.0.0.0", host, origin: url.host, ended: () => null };
}

interface Way {
  /** What the user can do to enable this method, such as "put go on PATH". It appears in an error message. */
  readonly advice: string;
  start(): Promise<ToxiproxyServer>;
}

async function firstOf(ways: readonly Way[], { signal, onStep }: StartContext): Promise<ToxiproxyServer> {
  const tried = [`give the URL of a running one in --toxiproxy or ${VARIABLE} (not given)`];
  for (const { advice, start } of ways) {
    try {
      return await start();
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof Failure && error.code === "target-lost") throw error;
      const isOld = error instanceof Error && error.cause instanceof OldServer;
      if (isOld) onStep(`${messageOf(error.cause)}; looking for another one`);
      tried.push(`${advice} (${messageOf(isOld ? error.cause : error)})`);
    }
  }
  const list = tried.map((way) => `\n  - ${way}`).join("");
  throw new Failure("unavailable", `network faults need Toxiproxy, and none was found. Do one of these:${list}`);
}

function waysTo(context: StartContext, releases: Releases): readonly Way[] {
  const { reaper, env, onStep } = context;
  const cached = cachedServer(env);
  return [
    {
      advice: "put toxiproxy-server on PATH",
      start: () => startFile("toxiproxy-server", "on PATH", context),
    },
    {
      advice: `put toxiproxy-server ${TOXIPROXY_VERSION} at ${cached}`,
      start: () => startFile(cached, "cached", context),
    },
    {
      advice: `let this machine download it once, from its release page or from a mirror in ${RELEASES_VARIABLE}`,
      start: async () => {
        context.onFetch?.("downloading it, once");
        onStep(`downloading Toxiproxy ${TOXIPROXY_VERSION} (10 MB), once`);
        const downloaded = await cache(reaper, cached, (directory) => download(directory, releases, context));
        return startFile(downloaded, "downloaded", context);
      },
    },
    {
      advice: "put go on PATH, to build it once",
      start: async () => {
        checkProgram("go", env);
        onStep("building Toxiproxy with Go, once: this takes about half a minute");
        const built = await cache(reaper, cached, (directory) => build(directory, context));
        return startFile(built, "built", context);
      },
    },
    {
      advice: `start a Docker engine that has ${imageIn(env)} or can pull it`,
      start: () => startInDocker(context),
    },
  ];
}

async function startFile(file: string, origin: Launch["origin"], context: StartContext): Promise<ToxiproxyServer> {
  checkProgram(file, context.env);
  return launch(context, { origin, command: (flags) => ({ file, args: flags }) });
}
