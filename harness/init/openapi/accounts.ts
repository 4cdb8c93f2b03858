/** Gives the sign-up and the login of an OpenAPI document the same made-up user. */
import { withValue } from "../../core/payload-text.ts";
import { leavesIn, nameAt } from "../../http/samples/sample.ts";
import { TEST_PASSWORD } from "../../http/samples/test-values.ts";
import { PASSWORD_FIELD } from "../../model/text/secret-names.ts";
import { UNIQUE } from "../requests/plan.ts";

const EMAIL = `${UNIQUE}@example.com`;
const USER_FIELD = /^(user_?name|user|login|name)$/i;

export function hasPassword(body: string): boolean {
  return leavesIn(body).some(({ pointer }) => PASSWORD_FIELD.test(nameAt(pointer)));
}

/** Returns two bodies, because many services expect the e-mail address as the user name. */
export function withAccount(body: string): readonly string[] {
  const textFor = (name: string, user: string): string | undefined => {
    if (PASSWORD_FIELD.test(name)) return TEST_PASSWORD;
    return /mail/i.test(name) ? EMAIL : USER_FIELD.test(name) ? user : undefined;
  };
  return [UNIQUE, EMAIL].map((user) =>
    leavesIn(body).reduce((text, { pointer, value }) => {
      const own = typeof value === "string" ? textFor(nameAt(pointer), user) : undefined;
      return own === undefined ? text : withValue(text, pointer, own);
    }, body),
  );
}
