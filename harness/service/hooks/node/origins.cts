/**
 * Finds the "origin" of the running code: the project lines that caused it, even if they are no longer on the stack.
 */
const { promiseHooks }: typeof import("node:v8") = require("node:v8");
const { safely }: import("./patch.cts").Exports = require("./patch.cjs");
const {
  frameOf,
  handsBack,
  installedFrameOf,
  inProject,
}: import("./project-lines.cts").Exports = require("./project-lines.cjs");

type Origin = readonly import("./project-lines.cts").Frame[];
type Method = import("./patch.cts").Method;

/** How many stack frames to capture. An ORM adds many frames between the user's code and the driver. */
const STACK_DEPTH = 60;
const FRAMES_MAX = 10;
/** Matches the helper functions to which compilers translate `await` for old JavaScript versions. */
const AWAIT_HELPER = { name: /^(adopt|asyncGeneratorStep)$/, file: /\/(tslib|@babel\/runtime|@swc\/helpers)\// };
/**
 * An inherited origin expires after this time. A library that runs longer is polling, so the line that started it is
 * not the sender.
 */
const ORIGIN_MS_MAX = 1_000;
/**
 * Limit for the delay that promise tracking adds between two statements. A longer gap would end a trial's hold too
 * early.
 */
const FOLLOW_MS_MAX = 100;

let origins = new WeakMap<object, Origin>();
const times = new WeakMap<Origin, number>();
/** The source lines that created the currently running promise or callback. */
let inherited: Origin = [];
let stopFollowing: ReturnType<typeof promiseHooks.createHook> | undefined;
let spentMs = 0;
let onPromise: ((promise: object, origin: Origin) => void) | undefined;

/**
 * Turns promise tracking on or off. Each promise remembers its origin, because a query builder runs after its caller
 * has left the stack.
 */
function follow(isOn: boolean): void {
  spentMs = 0;
  if (isOn) stopFollowing ??= safely(() => promiseHooks.createHook({ init: remember, before: enter, after: leave }));
  else if (stopFollowing) {
    stopFollowing();
    [stopFollowing, inherited, origins] = [undefined, [], new WeakMap()];
  }
}

function isFollowing(): boolean {
  return stopFollowing !== undefined;
}

function watchPromises(listener: typeof onPromise): void {
  onPromise = listener;
}

function remember(promise: object): void {
  if (spentMs > FOLLOW_MS_MAX) return;
  const from = performance.now();
  const origin = originNow();
  origins.set(promise, origin);
  safely(() => onPromise?.(promise, origin));
  spentMs += performance.now() - from;
}

function enter(promise: object): void {
  inherited = origins.get(promise) ?? [];
}

function leave(): void {
  inherited = [];
}

/** Wraps a callback, so that its statements are attributed to the source lines in `origin`, whichever code calls it. */
function carrying(callback: Method, origin = originNow()): Method {
  return function carriedCallback(...results) {
    const outer = inherited;
    inherited = origin;
    times.set(origin, performance.now());
    try {
      return callback.apply(this, results);
    } finally {
      inherited = outer;
    }
  };
}

function originNow(): Origin {
  // Catch all errors, because an error in a promise hook would crash the service.
  const frames = safely(framesOnStack);
  if (frames === undefined) return [];
  const earlier = performance.now() - (times.get(inherited) ?? 0) < ORIGIN_MS_MAX ? inherited : [];
  // A line of the project comes before one of a package, even if it is no longer on the stack.
  if (frames.length === 0 || (frames[0]?.isInstalled && earlier[0] && !earlier[0].isInstalled)) return earlier;
  // If a function resumes after an `await`, add its earlier callers, which are no longer on the stack.
  const callers = frames.at(-1)?.within === inherited[0]?.within ? inherited.slice(1) : [];
  const origin = [...frames, ...callers].slice(0, FRAMES_MAX);
  times.set(origin, performance.now());
  return origin;
}

/** The project's frames on the stack, or else those of packages. Undefined if they would be misleading. */
function framesOnStack(): Origin | undefined {
  const frames: Origin[number][] = [];
  const installed: Origin[number][] = [];
  for (const site of callSites()) {
    const isOwn = site.getFileName()?.startsWith(__dirname);
    // Stop at a pool's callback. The frames below it belong to another request, which released the connection.
    if (site.isAsync() || (isOwn && site.getFunctionName() === "carriedCallback")) break;
    // Give up inside a compiled `await`. The function that awaits the lazy query is no longer on the stack, and only
    // its callers are.
    if (!isOwn && frames.length === 0 && isAwaitHelper(site)) return undefined;
    const own = isOwn ? [] : frameOf(site);
    if (own.length > 0 && (frames.length > 0 || !handsBack(site))) frames.push(...own);
    if (!isOwn && frames.length === 0) installed.push(...installedFrameOf(site));
  }
  return frames.length > 0 ? frames : installed;
}

function isAwaitHelper(site: NodeJS.CallSite): boolean {
  const name = site.getFileName() ?? "";
  if (inProject(name) === undefined) return AWAIT_HELPER.file.test(name);
  return AWAIT_HELPER.name.test(site.getFunctionName() ?? "");
}

function callSites(depth = STACK_DEPTH): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Object.assign(Error, { prepareStackTrace: (_: Error, sites: unknown) => sites, stackTraceLimit: depth });
  const sites = new Error().stack;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return Array.isArray(sites) ? sites : [];
}

const exported = { follow, isFollowing, watchPromises, carrying, originNow, callSites };
export type Exports = typeof exported;
module.exports = exported;
