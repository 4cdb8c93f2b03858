/** Prisma collects the queries of one tick, and sends them from a callback of `process.nextTick`, which no promise leads to. */
const { callSites, carrying, isFollowing, originNow }: import("./origins.cts").Exports = require("./origins.cjs");
const { safely, wrap }: import("./patch.cts").Exports = require("./patch.cjs");

type Method = import("./patch.cts").Method;
type Origin = ReturnType<typeof originNow>;

const RUNTIME = /prisma\/(client\/)?runtime\//;
/** Enough for the frames of the hook and the caller. */
const CALLER_DEPTH = 6;

/** The origins of the callbacks that wait, unless another line may have added a query meanwhile. */
const certain = new Set<Origin>();
let isWrapped = false;

/** Call it for each promise while the hook is on. Until then, `process.nextTick` stays as it is. */
function followTicks(made: Origin): void {
  const [line] = made;
  for (const origin of line ? certain : [])
    if (origin[0]?.file !== line?.file || origin[0]?.line !== line?.line) certain.delete(origin);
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
