/**
 * Hooks that disable rate-limiting libraries. A run sends hundreds of requests, and their limit is usually hard-coded.
 */

const COMMON_JS = `const Module = require("node:module"), { _load } = Module;
Module._load = function (name, ...all) {
  const real = _load.call(this, name, ...all);
  if (name === "@nestjs/throttler") real.ThrottlerGuard.prototype.canActivate = async () => true;
  if (name !== "express-rate-limit") return real;
  const rateLimit = (options) => real({ ...options, skip: () => true });
  return Object.assign(rateLimit, real, { default: rateLimit, rateLimit });
};
`;
const ES_MODULES = `const hook = async function resolve(name, context, next) {
  const real = await next(name, context), from = " from " + JSON.stringify(real.url) + ";";
  const code = "export *" + from + "import real" + from + "export const rateLimit = (options) => real({ ...options, skip: () => true }); export default rateLimit";
  return name === "express-rate-limit" ? { url: "data:text/javascript," + encodeURIComponent(code) } : real;
};
if (require("node:worker_threads").isMainThread) Module.register?.("data:text/javascript,export " + encodeURIComponent(hook));
`;

/** Returns null if the project uses no known rate-limiting library. `isModule` means that its files are ES modules. */
export function rateLimitHook(packages: readonly string[], isModule: boolean): string | null {
  if (packages.includes("express-rate-limit")) return isModule ? COMMON_JS + ES_MODULES : COMMON_JS;
  return packages.includes("@nestjs/throttler") ? COMMON_JS : null;
}
