/**
 * Prisma batches the queries of one tick and sends them from a `process.nextTick` callback, which promise tracking
 * cannot follow.
 */
const { callSites, carrying, isFollowing, originNow }: import("./origins.cts").Exports = require("./origins.cjs");
const { safely, wrap }: import("./patch.cts").Exports = require("./patch.cjs");

type Method = import("./patch.cts").Method;
type Origin = ReturnType<typeof originNow>;

const RUNTIME = /prisma\/(client\/)?runtime\//;
/** How many stack frames to read to get past the hook's own frames to the caller. */
const CALLER_DEPTH = 6;

/** The origins of pending callbacks. An origin is removed if another line may have added a query to the batch. */
const certain = new Set<Origin>();
let isWrapped = false;

/** Call this function for each promise while the hook is on. Its first call wraps `process.nextTick`. */
function followTicks(made: Origin): void {
  const [line] = made;
  for (const origin of line ? certain : []) {
    if (line?.isInstalled && !origin[0]?.isInstalled) continue;
    if (origin[0]?.file !== line?.file || origin[0]?.line !== line?.line) certain.delete(origin);
  }
  if (!isWrapped) wrapTicks();
  isWrapped = true;
}

function wrapTicks(): void {
  wrap(
    process,
    "nextTick",
    (original) =>
      function (...given) {
        const [callback, ...rest] = given;
        if (!isFollowing() || typeof callback !== "function" || !safely(isOfPrisma)) return original.apply(this, given);
        const origin = originNow();
        certain.add(origin);
        return original.call(this, () =>
          carrying(callback as Method, certain.delete(origin) ? origin : []).apply(this, rest),
        );
      },
  );
}

function isOfPrisma(): boolean {
  const files = callSites(CALLER_DEPTH).map((site) => site.getFileName() ?? "");
  return RUNTIME.test(files.find((file) => !file.startsWith(__dirname)) ?? "");
}

const exported = { followTicks };
export type Exports = typeof exported;
module.exports = exported;
