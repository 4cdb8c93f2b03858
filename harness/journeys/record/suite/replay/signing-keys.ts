/** The values that may be the signing key of the service. Only a replay shows which one is. */

import type { Target } from "../../../../model/target/target.ts";
import { ProjectFiles } from "../../../../service/source/project-files.ts";
import { testSettingsIn } from "../suite-variables.ts";
import { projectOf, testFilesIn } from "../test-files.ts";

const KEY_NAME = /secret|signing|(jwt|token|session|cookie|auth|app)_?key/i;
const OF_OTHERS = /stripe|aws|s3|client|webhook|oauth|captcha|github|google/i;
const IN_ENV_FILE = /^(?:export )?(\w+)\s*=\s*["']?(.*?)["']?\s*$/gm;
const SET_IN_CODE = /(?:process\.env\.|env(?:iron)?\[["']|setenv\(["'])(\w+)["'\]]*(?: =|,) ["']([^"'\s]{4,})["']/g;
const QUOTED = /(["'])([^"']{3,})\1(?=\W*$|\W*\s(#|\/\/))/;
/** Each key costs one more try of each refused request, until a key has worked. */
const KEYS_MAX = 5;

/** The most likely key comes first: `start.env` wins over the shell, `.env`, and the code. */
export function signingKeysOf(target: Target, replacedSecrets: ReadonlyMap<string, string>): readonly string[] {
  const files = new ProjectFiles(projectOf(target));
  const lines = files.sources.flatMap(({ text }) => text.split("\n").filter((line) => KEY_NAME.test(line)));
  const ofEnvFiles = [".env", "../.env"].flatMap((path) => [...files.text(path).matchAll(IN_ENV_FILE)]);
  const named = [
    ...Object.entries(target.file.start?.env ?? {}),
    ...Object.entries(process.env).filter(([name]) => KEY_NAME.test(name) && lines.some((line) => line.includes(name))),
    ...ofEnvFiles.map(([, name = "", value]) => [name, value] as const),
    ...lines.map((line) => [line.replace(QUOTED, ""), QUOTED.exec(line)?.[2]] as const),
  ];
  const keys = named.flatMap(([name, value]) =>
    value && KEY_NAME.test(name) && !OF_OTHERS.test(name) && !/^[A-Z_]+$/.test(value) ? value : [],
  );
  return [...new Set([...replacedSecrets.values(), ...keys])].slice(0, KEYS_MAX);
}

/** The strings with which a test may have signed a webhook: settings, and literals on lines that speak of signing. */
export function secretTextsOf(target: Target): readonly string[] {
  const files = new ProjectFiles(projectOf(target));
  const lines = [...testFilesIn(files.directory), ...files.sources].flatMap(({ text }) => text.split("\n"));
  const literals = lines
    .filter((line) => /secret|hmac|sign|whsec/i.test(line))
    .flatMap((line) => [...line.matchAll(/(["'`])([^"'`\s]{4,200})\1/g)].map(([, , text = ""]) => text));
  const settings = [target.file.start?.env ?? {}, testSettingsIn(files), testSettingsIn(files, [".env"])];
  return [...new Set([...settings.flatMap((one) => Object.values(one)), ...literals])].filter(Boolean);
}

/** For each secret that the tests set in an env file or in code: the other value that the service has in that variable. */
export function replacedSecretsOf(target: Target): ReadonlyMap<string, string> {
  const files = new ProjectFiles(projectOf(target));
  const assigned = testFilesIn(files.directory).flatMap(({ text }) => [...text.matchAll(SET_IN_CODE)]);
  const ofTests = [
    ...Object.entries(testSettingsIn(files)),
    ...assigned.map(([, name = "", value]) => [name, value] as const),
  ];
  const pairs = ofTests.flatMap(([name, tested]) => {
    const value = target.file.start?.env[name];
    return tested &&
      value &&
      tested !== value &&
      /(SECRET|KEY|TOKEN|PASSWORD)$/.test(name) &&
      !value.includes("${") &&
      !OF_OTHERS.test(name)
      ? [[tested, value] as const]
      : [];
  });
  return new Map(pairs);
}
