/** Refuses a live Stripe key that nothing keeps from Stripe. A client that bypasses the mock would move real money. */
import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import type { Target } from "../../model/target/target.ts";
import { allowedBy } from "../../model/target/target-sandbox.ts";
import { templatesOf } from "../../model/target/target-start.ts";
import { type Project, variablesOf } from "../compose/project.ts";
import { ownEnvironment } from "../process/reaper.ts";

/**
 * Matches Stripe's live secret and restricted keys. Publishable keys are ignored, because they cannot create charges.
 */
const LIVE_KEY = /(?<![a-z])[sr]k_live_[a-z0-9]/i;
/** The env files that frameworks load automatically. */
const ENV_FILES = [".env", ".env.local"];

/** `project` is the compose project, if there is one. */
export async function checkLiveKeys(target: Target, project?: Project): Promise<void> {
  const why = whyExposed(target);
  if (why !== null) await refuseLiveKeys(target, why, project);
}

/** Throws a `usage` failure if the target gets a live key. `why` says why its calls can reach Stripe. */
export async function refuseLiveKeys(target: Target, why: string, project?: Project): Promise<void> {
  const places = (await liveKeyPlaces(target, project)).join(", ");
  if (places === "") return;
  throw new Failure(
    "usage",
    `${target.file.name} was not started: it gets a live Stripe key from ${places}, and ${why}. A call that does not reach a mock would move real money. In start.env, replace the key with one such as sk_test_local`,
  );
}

function whyExposed({ file: { start } }: Target): string | null {
  if (start?.compose?.outbound) return "start.compose.outbound is true";
  if (start?.sandbox === false) return "start.sandbox is false";
  const entry = (typeof start?.sandbox === "object" ? start.sandbox.allow : []).find((one) => {
    const allowed = allowedBy(one);
    return allowed?.kind === "address" && allowed.port === 443 && /^\*$|(^|\.)stripe\.com$/.test(allowed.host);
  });
  return entry === undefined ? null : `start.sandbox.allow has ${entry}`;
}

/** Lists the variables and files that contain a live key. It never returns the key itself. */
async function liveKeyPlaces({ file: { start }, directory }: Target, project?: Project): Promise<readonly string[]> {
  if (start === undefined) return [];
  const inherited = Object.entries(ownEnvironment()).filter(([name]) => !(name in start.env));
  const ofServices = Object.entries(project?.services ?? {}).flatMap(([service, definition]) =>
    Object.entries(variablesOf(definition))
      .filter(([name]) => service !== start.compose?.service || !(name in start.env))
      .map(([name, text]) => [`${name} of the service ${service}`, text]),
  );
  const ofFiles = ENV_FILES.map(async (name) => {
    // Ignore a missing env file. Most projects have none.
    const text = await readFile(resolve(directory, start.directory ?? ".", name), "utf8").catch(() => "");
    const lines = [...text.matchAll(/^\s*(?:export\s+)?(\w+)\s*=(.*)$/gm)];
    // Skip variables that `start.env` sets, because they override the file.
    return lines.flatMap(([, variable = "", value]) =>
      variable in start.env ? [] : [[`${variable} in ${name}`, value]],
    );
  });
  const { env, command, seed, prepare, beside, redeploy } = start;
  const others = Object.entries({ command, seed, prepare, beside, redeploy, files: templatesOf(start) });
  const texts = [
    ...Object.entries(env).map(([name, text]) => [`start.env.${name}`, text]),
    ...others.map(([key, value]) => [`start.${key}`, JSON.stringify(value)]),
    ...ofServices,
    ...(project ? [] : inherited.map(([name, text]) => [`the variable ${name} of this shell`, text])),
    ...(project ? [] : (await Promise.all(ofFiles)).flat()),
  ];
  return texts.flatMap(([place = "", text = ""]) => (LIVE_KEY.test(text) ? place : []));
}
