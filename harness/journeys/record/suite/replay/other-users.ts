/** Finds the credentials of a test's second user. A request that replays on the rows of its test has no other source. */
import { bodyFields, fieldText } from "../../../../model/client/request-fields.ts";
import { isCredentialHeader } from "../../credential-headers.ts";
import type { LoggedRequest, NamedRequest } from "../harvest.ts";

/** The hooks do not know where a test begins, so the nearest requests in time stand for it. */
const NEAR_REQUESTS = 12;
const USERS_MAX = 2;
const TOKEN_CHARACTERS_MIN = 12;

/** Returns copies of the request with other credentials, the most likely last. Only the service knows which are valid. */
export function asNearUsers(request: NamedRequest, log: readonly LoggedRequest[]): readonly NamedRequest[] {
  const credentialsOf = ({ headers }: NamedRequest) => headers.filter(([name]) => isCredentialHeader(name));
  const distanceOf = ({ atMs }: NamedRequest): number => Math.abs(atMs - request.atMs);
  const near = log.toSorted((one, other) => distanceOf(one) - distanceOf(other)).slice(0, NEAR_REQUESTS);
  const own = credentialsOf(request);
  // A second user may only have signed up. Their token is then where the response to our sign-up has ours.
  const issued = near.filter(({ atMs }) => atMs <= request.atMs).flatMap(tokensIn);
  const ours = issued.find(({ token }) => String(own).includes(token));
  const signedUp = issued.flatMap(({ place, token }) =>
    place === ours?.place ? [own.map(([name, value]) => [name, value.replace(ours.token, () => token)] as const)] : [],
  );
  const others = [...signedUp, ...near.map(credentialsOf)].filter(
    (one) => one.length > 0 && String(one) !== String(own),
  );
  return [...new Map(others.map((one) => [String(one), one])).values()]
    .slice(0, USERS_MAX)
    .reverse()
    .map((headers) => ({ ...request, headers }));
}

function tokensIn({ route, response }: LoggedRequest) {
  const fields = bodyFields(response.body, "");
  return [...fields.keys()]
    .map((pointer) => ({ place: `${route} ${pointer}`, token: fieldText(fields, pointer) ?? "" }))
    .filter(({ token }) => token.length >= TOKEN_CHARACTERS_MIN);
}
