/**
 * Runs the health check of a service until it passes. Docker would wait a whole interval before the first check, and
 * would go on checking during the faults.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure, messageOf } from "../../core/fail.ts";
import { excerpt } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import { lastLines } from "../process/reaper.ts";
import type { DockerContext } from "./docker.ts";
import type { Plan } from "./plan.ts";
import type { StackContainer } from "./stack-container.ts";

/** Docker's defaults. */
const DEFAULTS = { intervalMs: 30_000, timeoutMs: 30_000, retries: 3 };
/** The pause between health checks. It grows, because each check starts a process in the container. */
const PAUSE_MS = { first: 100, max: 2_000 };
const UNIT_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

interface Check {
  readonly command: readonly string[];
  readonly timeoutMs: number;
  /** How long Docker would wait before it calls the service unhealthy. */
  readonly limitMs: number;
}

/** Returns null if neither the compose file nor the image defines a health check. */
export function healthCheckOf({ project, images }: Pick<Plan, "project" | "images">, name: string): Check | null {
  const own = project.services[name]?.healthcheck ?? {};
  const ofImage = images[name]?.config.Healthcheck ?? {};
  const [kind, ...words] = own.test ?? ofImage.Test ?? [];
  if (own.disable || kind === undefined || kind === "NONE") return null;
  const intervalMs = millisOf(own.interval, ofImage.Interval) || DEFAULTS.intervalMs;
  const retries = own.retries || ofImage.Retries || DEFAULTS.retries;
  return {
    command: kind === "CMD" ? words : ["/bin/sh", "-c", words.join(" ")],
    timeoutMs: millisOf(own.timeout, ofImage.Timeout) || DEFAULTS.timeoutMs,
    limitMs: millisOf(own.start_period, ofImage.StartPeriod) + retries * intervalMs,
  };
}

function millisOf(text: string | undefined, nanos = 0): number {
  if (text === undefined) return nanos / 1e6;
  const parts = [...text.matchAll(/([\d.]+)([a-zµ]+)/g)];
  return parts.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (UNIT_MS[unit] ?? 0), 0);
}

/** Waits until the service's health check passes, or until `isDone` reports that the service has exited as expected. */
export async function untilHealthy(
  { signal, secrets, onStep }: DockerContext,
  plan: Plan,
  { service, container, isDone }: { service: string; container: StackContainer; isDone: () => boolean },
): Promise<void> {
  const check = healthCheckOf(plan, service);
  if (check === null) return;
  // Allow at least `readyMs`, because a service may start more slowly when several stacks start at once.
  const limitMs = Math.min(Math.max(check.limitMs, plan.start.readyMs), plan.start.prepareMs);
  const end = performance.now() + limitMs;
  for (let pauseMs = PAUSE_MS.first; !isDone(); pauseMs = Math.min(pauseMs * 1.5, PAUSE_MS.max)) {
    const { code, output } = await container
      .exec(check.command, check.timeoutMs)
      .catch((error: unknown) => ({ code: 1, output: messageOf(error) }));
    if (code === 0) return;
    if (performance.now() > end) {
      const how = code === null ? "timed out" : `ended with exit code ${code}`;
      const said = excerpt(redacted(output.trim(), secrets));
      const problem = `was not healthy within ${limitMs} ms: its health check ${how}${said && ` (${JSON.stringify(said)})`}`;
      throw new Failure(
        "not-ready",
        `the service ${service} ${problem}; its last lines:\n${await lastLines(container.log)}`,
        { service: { at: "start" } },
      );
    }
    onStep(`waiting for the health check of ${service}`);
    await sleep(pauseMs, undefined, { signal });
  }
}
