/** Proposes the `pending` setting for an operation that responds with 202, by polling its job until the job ends. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Leaf, leavesIn, nameAt, ranked, type Written } from "../../http/samples/sample.ts";
import type { Client, Exchange } from "../../operations/detect/client.ts";
import type { Line } from "./proposal.ts";

export interface Job {
  readonly pending: Line;
  /** How long the job took, or 0 if it could not be followed. */
  readonly ms: number;
}

const WITHIN_MS = 30_000;
/** The delay before each poll. The delays add up to about `WITHIN_MS`. */
const WAITS_MS = [0, 50, 100, 200, 400, 800, 1_500, 3_000, 6_000, 8_000, 10_000];
const LINKS_MAX = 4;
export const JOB_REQUESTS_MAX = WAITS_MS.length + LINKS_MAX;

const STATE = /(state|status|phase)$|^(done|finished|completed)$/i;
const AT_WORK = /ing$|progress|queue|accept|creat|submit|receiv|schedul|start|initiat|^(new|open|active|false)$/i;
const FAILED = /fail|error|reject|declin|cancel/i;

/** Returns null if the response links to no job with a state, so `pending` would have nothing to poll. */
export async function jobOf(client: Client, accepted: Exchange): Promise<Job | null> {
  const from = performance.now();
  for (const { path, way } of linksIn(accepted).slice(0, LINKS_MAX)) {
    const state = await lastState(client, path);
    if (state === null) continue;
    const text = String(state.value);
    if (AT_WORK.test(text) || FAILED.test(text)) {
      const value = { status: 202, ...way, final: { pointer: state.pointer, values: ["done", "failed"] } };
      const seen = `the job did not succeed: its last ${state.pointer} was ${text}`;
      return { pending: { value: { ...value, withinMs: WITHIN_MS }, seen, isOff: true }, ms: 0 };
    }
    const failed = typeof state.value === "boolean" ? [] : [text === text.toUpperCase() ? "FAILED" : "failed"];
    const value = {
      status: 202,
      ...way,
      final: { pointer: state.pointer, values: [state.value, ...failed] },
      withinMs: WITHIN_MS,
    };
    return {
      pending: { value, seen: `the job ended as ${text}. Correct the states in which it fails` },
      ms: performance.now() - from,
    };
  }
  return null;
}

/**
 * Lists the paths at which the job may be polled. Drops the host of each link, so that requests go only to the service.
 */
function linksIn({ answer, path }: Exchange): readonly { readonly path: string; readonly way: Written }[] {
  const leaves = leavesIn(answer.body.text);
  const base = `http://localhost${path}`;
  const links = [
    ...["operation-location", "location", "content-location"].map((name) => [`header:${name}`, answer.headers[name]]),
    ...leaves
      .filter(({ value }) => /^(https?:\/)?\//.test(String(value)))
      .map(({ pointer, value }) => [`body:${pointer}`, String(value)]),
  ].flatMap(([follow, link]) =>
    link !== undefined && URL.canParse(link, base) ? [{ follow, url: new URL(link, base) }] : [],
  );
  const ids = leaves.filter(({ pointer }) => /^\/((job|task)_?)?id$|^\/job$/i.test(pointer));
  return [
    ...links.map(({ follow, url }) => ({ path: `${url.pathname}${url.search}`, way: { follow } })),
    ...ids.flatMap(({ pointer, value }) =>
      [path.replace(/\/?(\?.*)?$/, ""), "/jobs"].map((folder) => ({
        path: `${folder}/${encodeURIComponent(String(value))}`,
        way: { follow: `body:${pointer}`, path: `${folder}/\${job}` },
      })),
    ),
  ];
}

/** Polls the job, and returns its last state. Returns null if the first response had no state. */
async function lastState(client: Client, path: string): Promise<Leaf | null> {
  let last: Leaf | null = null;
  for (const ms of WAITS_MS) {
    await sleep(ms, undefined, { signal: client.traffic.signal });
    const { status, body } = await client.get(path);
    const states = leavesIn(body.text).filter(
      ({ pointer, value }) => STATE.test(nameAt(pointer)) && ["string", "boolean"].includes(typeof value),
    );
    const [state] = ranked(states, ({ pointer }) => pointer.split("/").length);
    if (status > 299 || state === undefined) return last;
    last = state;
    if (!AT_WORK.test(String(state.value))) break;
  }
  return last;
}
