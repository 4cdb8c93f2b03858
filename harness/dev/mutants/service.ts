/** A correct service that gets mutated: a folder with its code, `smoke.mjs`, and `service.yaml`. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { parse } from "yaml";
import { z } from "zod";
import { PROJECT } from "../testing/command.ts";
import { type Mutation, mutationsOf, writtenMutation } from "./mutations.ts";

/** The text of each file, by its path. */
export type Files = Readonly<Record<string, string>>;

const SERVICES = join(PROJECT, "harness", "dev", "mutants", "services");
const TEXTS = z.record(z.string(), z.string());
const WORDS = z.array(z.string()).default([]);

/**
 * Rewrites that make a service's defects harder to find, such as a larger stock. Each service lists the edits for them
 * in its `service.yaml`, because the edits depend on what its routes and numbers mean.
 */
export const SCALES = ["more-routes", "smaller-amounts", "larger-limits"] as const;

/** README.md explains each key. */
const MANIFEST = z.strictObject({
  copy: TEXTS.default({}),
  mutate: z.array(z.string()).min(1),
  install: z.string().optional(),
  build: z.string().optional(),
  migrate: z.string().optional(),
  start: z.string(),
  env: TEXTS.default({}),
  answers: z.record(z.string(), z.unknown()).default({}),
  effects: z.array(z.string()).default([]),
  variations: z.record(z.string(), z.record(z.string(), TEXTS)).default({}),
  defects: z
    .record(z.string(), z.strictObject({ does: z.string(), file: z.string().optional(), edits: TEXTS }))
    .optional(),
  styles: z
    .strictObject({
      states: WORDS,
      words: WORDS,
      keep: WORDS,
      secondCustomer: TEXTS.optional(),
      scales: z.partialRecord(z.enum(SCALES), z.record(z.string(), TEXTS)).default({}),
      answers: z.record(z.string(), z.unknown()).default({}),
    })
    .prefault({}),
  harmless: TEXTS.default({}),
  unrelated: TEXTS.default({}),
  missed: TEXTS.default({}),
});

export interface Service extends z.infer<typeof MANIFEST> {
  readonly name: string;
  readonly files: Files;
  readonly mutations: readonly Mutation[];
}

export const SERVICE_NAMES = readdirSync(SERVICES).filter((name) => existsSync(join(SERVICES, name, "service.yaml")));

export const CLIENT: Files = { "client.mjs": readFileSync(join(SERVICES, "client.mjs"), "utf8") };

/** `given` is the name of one of our services, or a folder. */
export function readService(given: string): Service {
  const folder = SERVICE_NAMES.includes(given) ? join(SERVICES, given) : resolve(given);
  const path = join(folder, "service.yaml");
  if (!existsSync(path))
    throw new Error(`found ${given}, expected a folder with service.yaml, or one of: ${SERVICE_NAMES.join(" ")}`);
  const { data: manifest, error } = MANIFEST.safeParse(parse(readFileSync(path, "utf8")));
  if (error) throw new Error(`${path}: ${z.prettifyError(error)}`);
  const own = pathsIn(folder)
    .filter((one) => one !== path)
    .map((one) => [relative(folder, one), one] as const);
  const texts = [...own, ...Object.entries(manifest.copy)].map(([to, from]) => [
    to,
    readFileSync(resolve(PROJECT, from), "utf8"),
  ]);
  const files: Files = { ...CLIENT, ...Object.fromEntries(texts) };
  const absent = ["smoke.mjs", ...manifest.mutate].find((one) => files[one] === undefined);
  if (absent) throw new Error(`found no ${absent} in ${folder}. Add the file, or name it under \`copy\``);
  const { defects, mutate } = manifest;
  const [main = ""] = mutate;
  const mutations = defects
    ? Object.entries(defects).map(([id, { file = main, ...defect }]) =>
        writtenMutation(id, defect, file, files[file] ?? ""),
      )
    : mutate.flatMap((one) => mutationsOf(one, files[one] ?? ""));
  return { ...manifest, name: basename(folder), files, mutations };
}

function pathsIn(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !["node_modules", ".venv", ".git", "__pycache__"].includes(name))
    .flatMap((entry) => (entry.isDirectory() ? pathsIn(join(folder, entry.name)) : [join(folder, entry.name)]));
}
