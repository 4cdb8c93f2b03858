import { expect, test } from "vitest";
import { checkEnvironment, checkPostgres, thisPlatform } from "./platform.ts";

test("on Alpine and on an old Linux, one sentence says how to get a PostgreSQL", () => {
  expect(() => checkPostgres({ os: "linux", glibc: undefined })).toThrow(
    "found no glibc, as on Alpine, expected glibc 2.27 or newer for Idemproof's PostgreSQL: give your own server with --database",
  );
  expect(() => checkPostgres({ os: "linux", glibc: "2.17" })).toThrow("found glibc 2.17, expected glibc 2.27 or newer");
});

test("Windows is told to use WSL", () => {
  expect(() => checkEnvironment("win32")).toThrow(
    "install Node.js and Idemproof in WSL 2, or test a running API with --url",
  );
});

test("macOS, a current Linux, and this machine have all that the lab needs", () => {
  for (const platform of [{ os: "darwin", glibc: undefined }, { os: "linux", glibc: "3.0" }, thisPlatform()]) {
    expect(() => checkPostgres(platform)).not.toThrow();
  }
  expect(() => checkEnvironment()).not.toThrow();
});
