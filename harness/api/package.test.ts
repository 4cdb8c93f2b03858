import { access, constants, readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "./package.ts";

/**
 * Fastify alone would bring a `light-my-request` that needs a newer Node.js, so package.json names an older one too.
 * `semver` comes without types.
 */
const { minVersion, satisfies } = createRequire(import.meta.url)("semver") as {
  minVersion(range: string): { readonly version: string };
  satisfies(version: string, range: string): boolean;
};

interface Package {
  readonly dev?: boolean;
  readonly inBundle?: boolean;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly engines?: { readonly node?: string };
}

const read = async (name: string): Promise<unknown> => JSON.parse(await readFile(join(packageRoot, name), "utf8"));

test("every package that comes with an installation accepts the oldest Node.js that we support", async () => {
  const { engines, overrides } = (await read("package.json")) as { engines: { node: string }; overrides?: object };
  const { packages } = (await read("package-lock.json")) as { packages: Record<string, Package> };
  const oldest = minVersion(engines.node).version;
  const refusing = Object.entries(packages).filter(
    ([, { dev, engines: needs }]) => !dev && needs?.node !== undefined && !satisfies(oldest, needs.node),
  );
  expect(refusing).toEqual([]);
  // npm ignores the overrides of an installed package, so the lock file would show versions that users do not get.
  expect(overrides).toBeUndefined();
});

/** Packages that work with any copy of their peer. */
const SAFE_PEERS = [
  // Only for metrics, which we leave off.
  "@redis/client needs @opentelemetry/api",
  // It has its own ajv as a dependency too, and adds plain formats to the instance that it gets.
  "ajv-formats needs ajv",
  // Types only.
  "mysql2 needs @types/node",
  // pg gives the pool its own class of clients.
  "pg-pool needs pg",
];

test("each package ships together with its peer, so that npm cannot give it the user's copy", async () => {
  const { packages } = (await read("package-lock.json")) as { packages: Record<string, Package> };
  const apart = Object.entries(packages).flatMap(([path, { dev, inBundle, peerDependencies = {} }]) =>
    Object.keys(path === "" || dev ? {} : peerDependencies).flatMap((name) => {
      const peer = packages[`${path}/node_modules/${name}`] ?? packages[`node_modules/${name}`];
      const isTogether = peer === undefined || peer.dev || (inBundle && peer.inBundle);
      return isTogether ? [] : `${path.split("node_modules/").at(-1)} needs ${name}`;
    }),
  );
  expect(apart, "add both packages to bundleDependencies").toEqual(SAFE_PEERS);
});

test("our own peers allow any version, so that the user's version never stops the install", async () => {
  const { peerDependencies } = (await read("package.json")) as Required<Package>;
  expect(new Set(Object.values(peerDependencies))).toEqual(new Set(["*"]));
});

test("the built command can be executed, as `npx idemproof` in a checkout needs it", async () => {
  await access(join(packageRoot, "dist", "harness", "cli", "main.js"), constants.X_OK);
});

test("`files` has no negated glob, of which npm 12 would make a rule for each match", async () => {
  const { files } = (await read("package.json")) as { files: string[] };
  expect(files.filter((one) => /^!.*[*{]/.test(one))).toEqual([]);
});
