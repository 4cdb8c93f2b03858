/** Checks that Idemproof supports this platform, and says what to do if it does not. */
import { Failure } from "../../core/fail.ts";

export interface Platform {
  readonly os: string;
  /** The version of glibc, or undefined with another C library, such as that of Alpine. */
  readonly glibc: string | undefined;
}

/** The glibc version with which the PostgreSQL binaries were built. */
const GLIBC_MIN = [2, 27] as const;

let found: Platform | undefined;

/** The result is cached, because a process report takes 50 ms. */
export function thisPlatform(): Platform {
  if (found !== undefined) return found;
  // Exclude network details, because the report would otherwise do a DNS lookup for each connected host.
  Object.assign(process.report, { excludeNetwork: true });
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } };
  found = { os: process.platform, glibc: header.glibcVersionRuntime };
  return found;
}

/** Rejects Windows, because Idemproof needs `/bin/sh`, process groups, and signals that pause a process. */
export function checkEnvironment(os: string = process.platform): void {
  if (os !== "win32") return;
  throw new Failure(
    "usage",
    "Idemproof does not run on Windows: install Node.js and Idemproof in WSL 2, or test a running API with --url",
  );
}

export function checkPostgres({ os, glibc }: Platform = thisPlatform()): void {
  if (os !== "linux" || (glibc !== undefined && isAtLeast(glibc, GLIBC_MIN))) return;
  const library = glibc === undefined ? "no glibc, as on Alpine" : `glibc ${glibc}`;
  throw new Failure(
    "not-ready",
    `found ${library}, expected glibc ${GLIBC_MIN.join(".")} or newer for Idemproof's PostgreSQL: give your own server with --database postgres://…, or use an image such as node:24-slim`,
  );
}

function isAtLeast(version: string, [major, minor]: readonly [number, number]): boolean {
  const [foundMajor = 0, foundMinor = 0] = version.split(".").map(Number);
  return foundMajor > major || (foundMajor === major && foundMinor >= minor);
}
