/** Validates `sign` before a run, because a webhook receiver refuses a wrong signature without saying why. */
import { suggestion } from "../../core/nearest-name.ts";
import { namesIn } from "../../core/placeholder.ts";
import { hmacOf, type Sign, signSchema } from "../../model/target/signature.ts";
import { type Json, mapIn, valueIn } from "../file-value.ts";
import { found, type Mistake } from "../mistake.ts";
import { SECTIONS } from "../related-groups.ts";

const TIMES = ["timestamp", "timestampMs"];
const SECRET_FORMS = { utf8: /^/, hex: /^([0-9a-f]{2})+$/i, base64: /^[\w+/-]{2,}={0,2}\s*$/ };

export function signRules(file: Json): readonly Mistake[] {
  const paths = SECTIONS.flatMap((section) => Object.keys(mapIn(file, [section])).map((one) => [section, one, "sign"]));
  return paths.flatMap((path) => {
    const { data } = signSchema.safeParse(valueIn(file, path));
    return (data ? mistakesOf(data) : []).map((mistake) => ({ ...mistake, path: [...path, ...mistake.path] }));
  });
}

function mistakesOf(sign: Sign): readonly Mistake[] {
  const { header, value, text, headers, secret, secretEncoding } = hmacOf(sign);
  const unknown = [
    ...unknownNames(["text"], text, "body"),
    ...unknownNames(["value"], value, "digest"),
    ...Object.entries(headers).flatMap(([name, one]) => unknownNames(["headers", name], one, "digest")),
  ];
  if (unknown.length > 0) return unknown;
  const sent = namesIn([value, ...Object.values(headers)].join(" "));
  const unsent = namesIn(text).find((name) => TIMES.includes(name) && !sent.includes(name));
  const problems = {
    header: header === "" && "found nothing, expected the header of the signature, such as x-signature",
    value: !namesIn(value).includes("digest") && `found ${found(value)}, expected \${digest} in it, for the HMAC`,
    text:
      namesIn(text).length === 0
        ? `found ${found(text)}, expected a name such as \${body} in it`
        : unsent !== undefined &&
          `found \${${unsent}}, which no header sends, expected it in \`value\` too, or a line such as headers: { x-timestamp: "\${${unsent}}" }`,
    secretEncoding:
      sign.secretEncoding !== undefined &&
      !SECRET_FORMS[secretEncoding].test(secret) &&
      `found a secret that is not ${secretEncoding}, expected one that is: correct it, or remove \`secretEncoding\``,
  };
  return Object.entries(problems).flatMap(([key, problem]) => (problem ? { path: [key], problem } : []));
}

function unknownNames(path: Mistake["path"], text: string, own: string): readonly Mistake[] {
  const known = [own, "message", ...TIMES];
  const list = known.map((name) => `\${${name}}`).join(", ");
  return namesIn(text)
    .filter((name) => !known.includes(name))
    .map((name) => ({ path, problem: `found \${${name}}, expected one of ${list}${suggestion(name, known)}` }));
}
