/** Finds the targets that come with the package by their folders. */
import { access, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { packageRoot } from "../package.ts";

export interface ShippedTarget {
  readonly id: string;
  readonly kind: "reference" | "claims" | "stores" | "zoo" | "third-party";
  readonly path: string;
}

export interface ZooTarget extends ShippedTarget {
  /** The invariants that the target violates in every run. */
  readonly declared: readonly string[];
  /** Invariants that it may also violate, depending on which racing request wins. It must violate no others. */
  readonly possible: readonly string[];
  /** Scenarios that together show all `declared` violations. Empty if not known. */
  readonly seenIn: readonly string[];
  /**
   * The id of the repair for this target's defect. Absent for the reference service, and for a defect that only a
   * custom rule finds.
   */
  readonly repair?: string | undefined;
  /** The part of the target file that has the defect. Default: the first part. */
  readonly part?: string | undefined;
  /** Set if only `fuzz` finds the defect: a seed with which it does so quickly. */
  readonly fuzzSeed?: number | undefined;
  /** Set if the defect appears only under overload: a load that is high enough to trigger it. */
  readonly load?: ZooLoad | undefined;
}

export interface ZooLoad {
  readonly rate: number;
  readonly seconds: number;
}

/** The file `violates.json` of a target in the zoo. */
interface Violates {
  readonly violates: readonly string[];
  readonly repair?: string;
  readonly mayViolate?: readonly string[];
  readonly seenIn?: readonly string[];
  readonly part?: string;
  readonly fuzzSeed?: number;
  readonly load?: ZooLoad;
}

const ROOT = join(packageRoot, "targets");

export const REFERENCE_FILE = join(ROOT, "reference", "target.yaml");

export async function shippedTargets(): Promise<readonly ShippedTarget[]> {
  const claims = await foldersIn("claims");
  const stores = await foldersIn("stores");
  const zoo = await foldersIn("zoo");
  const thirdParty = await foldersIn("third-party");
  return [
    { id: "reference", kind: "reference", path: REFERENCE_FILE },
    ...claims.map((id): ShippedTarget => ({ id, kind: "claims", path: join(ROOT, "claims", id, "target.yaml") })),
    ...stores.map((id): ShippedTarget => ({ id, kind: "stores", path: join(ROOT, "stores", id, "target.yaml") })),
    ...zoo.map((id): ShippedTarget => ({ id, kind: "zoo", path: join(ROOT, "zoo", id, "target.yaml") })),
    ...thirdParty.map(
      (id): ShippedTarget => ({ id, kind: "third-party", path: join(ROOT, "third-party", id, "target.yaml") }),
    ),
  ];
}

export async function zooTargets(): Promise<readonly ZooTarget[]> {
  const zoo = (await shippedTargets()).filter(({ kind }) => kind === "zoo");
  return Promise.all(
    zoo.map(async (target) => {
      const text = await readFile(join(ROOT, "zoo", target.id, "violates.json"), "utf8");
      const { violates, repair, mayViolate = [], seenIn = [], part, fuzzSeed, load } = JSON.parse(text) as Violates;
      return { ...target, declared: violates, possible: mayViolate, seenIn, repair, part, fuzzSeed, load };
    }),
  );
}

async function foldersIn(kind: string): Promise<readonly string[]> {
  const entries = await readdir(join(ROOT, kind), { withFileTypes: true }).catch(() => []);
  const folders = entries
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort();
  const hasFile = await Promise.all(folders.map((name) => isThere(join(ROOT, kind, name, "target.yaml"))));
  return folders.filter((_, index) => hasFile[index]);
}

export function isThere(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}
