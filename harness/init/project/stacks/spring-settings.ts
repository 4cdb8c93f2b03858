/** Reads the settings of a Spring Boot application from its files, including the settings of its active profiles. */

import { parseAllDocuments } from "yaml";
import { leavesIn } from "../../../http/samples/sample.ts";
import type { ProjectFiles, SourceFile } from "../../../service/source/project-files.ts";
import { assignmentsIn } from "../../../target-file/text/env-text.ts";
import type { Assignment } from "../settings/env-files.ts";

interface Setting {
  readonly name: string;
  readonly value: string;
  readonly file: string;
  /** Undefined if the setting applies in every profile. */
  readonly profile: string | undefined;
}

export interface SpringSettings {
  /** Returns a setting's value, with placeholders replaced by their defaults. Undefined if no file sets it. */
  readonly get: (name: string) => string | undefined;
  /** Later settings override earlier ones. */
  readonly all: readonly Setting[];
  /** The profile to activate, because no other profile configures the database. */
  readonly profile: string | undefined;
}

const FILE = /(?:^|\/)application(?:-([\w-]+))?\.(?:properties|ya?ml)$/;
const OF_A_DEVELOPER = ["local", "dev", "development"];

/** `module` is the application's folder with a trailing slash, or an empty string. */
export function springSettings({ sources }: ProjectFiles, module = ""): SpringSettings {
  const written = sources.filter(({ path }) => FILE.test(path));
  const own = written.filter(({ path }) => path.startsWith(module));
  const settings = (own.length > 0 ? own : written).flatMap(settingsIn);
  const of = (profile?: string) => settings.filter((one) => one.profile === profile);
  const named = valueIn(of(), "spring.profiles.active") || valueIn(of(), "spring.profiles.default") || "default";
  const active = named.split(/\s*,\s*/);
  const usual = [...of(), ...active.flatMap(of)];
  const hasDatabase = (some: readonly Setting[]) => valueIn(some, "spring.datasource.url") !== undefined;
  const profile =
    named === "default" && !hasDatabase(usual) ? OF_A_DEVELOPER.find((one) => hasDatabase(of(one))) : undefined;
  const all = profile === undefined ? usual : [...of(), ...of(profile)];
  return { get: (name) => valueIn(all, name), all, profile };
}

/** The application's own properties, such as `stripe.api-key`, under the names of the variables that override them. */
export function springAssignments(files: ProjectFiles): readonly Assignment[] {
  const modules = files.sources.filter(({ path }) => FILE.test(path)).map(({ path }) => moduleOf(path));
  return [...new Set(modules)]
    .flatMap((module) => springSettings(files, module).all.toReversed())
    .filter(
      ({ name, value }) =>
        !/^(spring(doc)?|server|logging|management|eureka)\./.test(name) &&
        /:\/\/|^(sk_|rk_|whsec_|SG\.)/.test(value) &&
        !value.includes("${"),
    )
    .map(({ name, value, file }) => ({ name: variableOf(name), value, file, mayBeLoaded: true }));
}

/** The name of the environment variable that overrides a property. */
export function variableOf(name: string): string {
  return name.toUpperCase().replaceAll(/\W/g, "_");
}

/** Returns the module folder of a source file, such as `api/` for `api/src/main/java/App.java`. */
export function moduleOf(path: string): string {
  return /^(.*?)src\/main\//.exec(path)?.[1] ?? "";
}

function settingsIn({ path, text }: SourceFile): readonly Setting[] {
  const documents = path.endsWith(".properties") ? text.split(/^#---$/m).map(assignmentsIn) : documentsInYaml(text);
  return documents.flatMap((pairs) => {
    const [, inside] = pairs.find(([name]) => /^spring\.(config\.activate\.on-profile|profiles)$/.test(name)) ?? [];
    const profile = FILE.exec(path)?.[1] ?? inside;
    return pairs.map(([name, value]) => ({ name, value, file: path, profile }));
  });
}

function documentsInYaml(text: string): readonly (readonly (readonly [string, string])[])[] {
  // Quotes Maven placeholders such as @project.version@, which are not valid YAML.
  const documents = parseAllDocuments(text.replaceAll(/(?<=: )@[\w.-]+@/g, '"$&"'), { logLevel: "silent" });
  return documents
    .filter(({ errors }) => errors.length === 0)
    .map((document) =>
      leavesIn(JSON.stringify(document)).map(({ pointer, value }) => [
        pointer.slice(1).replaceAll("/", "."),
        String(value ?? ""),
      ]),
    );
}

/**
 * Compares names loosely, as Spring does: `driverClassName` equals `driver-class-name`, and a list can replace a
 * comma-separated string.
 */
function valueIn(settings: readonly Setting[], name: string): string | undefined {
  const plain = (one: string): string => one.toLowerCase().replaceAll(/[-_]|\.0$/g, "");
  return settings.findLast((one) => plain(one.name) === plain(name))?.value.replaceAll(/\$\{[\w.-]+:([^}]*)\}/g, "$1");
}
