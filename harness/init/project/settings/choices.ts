/** Recognises a value that selects behaviour, such as `FakeWallet` or `email, password`. A made-up value would break it. */
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { namesSecret, upperName } from "./env-values.ts";

/** Words, names of classes, versions, and lists of them. An address, a path, and a placeholder do not fit. */
const CHOICE =
  /^(?!.*(:\d|\d+(\.\d+){3}|\.(com|net|org|io|dev|app|cloud|local|internal)\b))[\w["{][\w ,.+:|=[\]{}"'-]*$/i;
const RANDOM = /(?=[a-z]*\d)[a-z\d]{16}|\bA[KS]IA\w{16}/i;
const OF_A_PLACE = /(DIR|DIRECTORY|FOLDER|ROOT|PATH|FILE|(^|_)PORT|HOST(NAME)?|SERVER|ADDR(ESS)?)$/;
/** These words name a secret only at the end: compare `PARTNER_AUTH` and `AUTH_FLOWS`. */
const TOPIC = /(?<![A-Z])(O?AUTH[A-Z\d]*|SIGN_?(UP|IN)|COOKIE|JWT)(?=_)/g;
const SELECTS = /(CLASS|BACKEND|ENGINE|DRIVER|ADAPTER|PROVIDER|STRATEGY|METHOD|MODULE|MODE|TYPE|FORMAT|LEVEL)S?$/;
const ALTERNATIVES =
  /(?:one of(?: the following values)?|not in choices|(?:expected|should be)(?= ["']))[\s:[({\\"']+([\w.-]+)/i;

/** `samples` is the text of the sample env files. A value that they or the code spell out is no secret of the developer. */
export function isChoice(name: string, value: string, samples: string, { sources }: ProjectFiles): boolean {
  const upper = upperName(name);
  if (!CHOICE.test(value) || RANDOM.test(value) || OF_A_PLACE.test(upper)) return false;
  if (namesSecret(upper.replaceAll(TOPIC, "")) || /secret|password["']? ?[:=]/i.test(value)) return false;
  if (SELECTS.test(upper) && /^[a-z_., -]+$/i.test(value)) return true;
  const quoted = [`"${value}"`, `'${value}'`];
  return samples.includes(value) || sources.some(({ text }) => quoted.some((one) => text.includes(one)));
}

/** Whether a class of settings gives the variable this value, as in `wallet_class: str = Field(default="Fake")`. */
export function isDefault(name: string, value: string, files: ProjectFiles): boolean {
  const field = new RegExp(`\\b${name.toLowerCase().replaceAll(/\W/g, "_")} ?[:=] [^"'\\n]*["']([^"'\\n]*)`);
  return name.includes("_") && files.find(field)?.match[1] === value;
}

/** The first value that an error offers for the variable, as in `STORAGE must be one of [local, s3]`. */
export function offeredChoice(name: string, log: string): string | undefined {
  // A validator may print the name on a line of its own.
  const lines = log.match(new RegExp(`\\b${name.replaceAll(/\W/g, ".")}\\b(\\W*\\n)?.*`, "gi")) ?? [];
  return lines.map((line) => ALTERNATIVES.exec(line)?.[1]).find(Boolean);
}
