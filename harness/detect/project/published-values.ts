/** A credential of a demo user is no secret if the project has committed it to its seed, its README, or a sample file. */
import { spawnSync } from "node:child_process";

const PUBLISHED = ["*readme*", "*seed*", "*fixture*", "*migration*", "*.sql", "*.env.example", "*.env.sample"];
/** A recording holds whatever its author has sent. */
const RECORDINGS = ["*.har", "*.http", "*postman*"];
/** These need no escape in JSON, in a form, or in a header. */
const PLAIN = /^(?!.*\$\{)[\w.@!#$*~/:=-]+$/;

/** False outside a repository of Git, or without that program. */
export function isPublished(directory: string, value: string): boolean {
  const isBasic = /^basic [\w+/=]+$/i.test(value);
  const secret = isBasic
    ? Buffer.from(value.slice(6), "base64")
        .toString()
        .replace(/^[^:]*:/, "")
    : value;
  if (!PLAIN.test(secret)) return false;
  const paths = [...PUBLISHED.map((one) => `:(icase)${one}`), ...RECORDINGS.map((one) => `:(icase,exclude)${one}`)];
  // Other users of the machine could see an argument.
  const { stdout } = spawnSync("git", ["grep", "-hIF", "--no-color", "-f", "-", "HEAD", "--", ...paths], {
    cwd: directory,
    input: secret,
    encoding: "utf8",
  });
  const text = secret.replaceAll(/\W/g, "\\$&");
  // A plain word also occurs in sentences.
  const whole = /^[a-z]+$/i.test(secret) ? `(["'\`])${text}\\1|=${text}$` : `(?<![\\w-])${text}(?![\\w@!#$*-])`;
  return new RegExp(whole, "m").test(stdout ?? "");
}
