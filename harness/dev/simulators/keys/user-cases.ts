/** Fixtures for the tests of the scorecard column `user`, in which a second user sends the first user's key. */

import { expect } from "vitest";
import { type Call, idOf } from "./shop.ts";
import { PAY } from "./shop-route.ts";

export const seen = (token: string) => ({ path: "/carts", token });
export const withTokens = (...tokens: string[]) => ({ test: [{ ...PAY, token: "ann" }, ...tokens.map(seen)] });
export const ofUser = ({ user }: Call) => ({ user_id: `id of ${user}` });
export const only =
  (own: string, status: number) =>
  ({ user }: Call) =>
    user === own ? {} : status;
export const byKey = ({ key }: Call) => key;
export const reuse = (other: string, start = "") => `variation A, user=${other}${start} → 1|2`;
export const withRetry = (other: string, start = "") => [reuse(other, start), reuse(`${other}, user=${other}`, start)];
export const open = (words = "") => expect.stringMatching(`^user open: .*${words}`);
export const [first, second] = [idOf("sessions", 1), idOf("sessions", 2)];
