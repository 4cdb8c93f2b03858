/**
 * Finds the environment variables that Go's Viper library reads. With `AutomaticEnv`, each config key has a variable,
 * such as `POSTGRES_HOST` for `postgres.host`.
 */
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { configFiles } from "../settings/settings.ts";

const KEY = /\.(?:Get(?:String|Int\d*|Uint\d*)|SetDefault)\("([\w-]+(?:\.[\w-]+)+)"(?:, *"?([^")]*))?/g;

export function viperReads(files: ProjectFiles): readonly { readonly name: string; readonly fallback: string }[] {
  if (!files.find(/\.AutomaticEnv\(/)) return [];
  const [, prefix] = files.find(/\.SetEnvPrefix\("(\w+)"/)?.match ?? [];
  const [, dot] = files.find(/NewReplacer\(.*["`]\.["`], *["`](_+)["`]/)?.match ?? [];
  const inCode = files.sources
    .flatMap(({ text }) => [...text.matchAll(KEY)])
    .map(([, key = "", value]) => ({ key, value }));
  const inConfig = configFiles(files)
    .flatMap(({ settings }) => settings)
    .filter(({ value, quote }) => quote !== "" || !/^[{[]?$/.test(value ?? ""))
    .map(({ parents, key, value }) => ({ key: [...parents, key].join("."), value }));
  // If two reads have the same name, the later one wins.
  return [...inCode.filter(({ value }) => !value), ...inCode.filter(({ value }) => value), ...inConfig]
    .map(({ key, value = "" }) => ({ name: key.replaceAll(".", dot ?? ".").toUpperCase(), fallback: value }))
    .filter(({ name }) => /^\w+$/.test(name))
    .map((read) => (prefix === undefined ? read : { ...read, name: `${prefix.toUpperCase()}_${read.name}` }));
}
