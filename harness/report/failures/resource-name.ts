/** What an operation creates, in the user's own word, taken from the path of its request. */

const WORD = /^[a-z][a-z_-]{1,23}$/i;
/** Parts of a path that name no resource. */
const OTHER = /^(api|rest|v\d+|create|new|submit)$/i;

/** `POST /v1/orders` creates an `order`. `operation` if the path does not tell. */
export function resourceNameOf(path: string): string {
  const parts = (path.split(/[?#]/)[0] ?? "").split("/");
  const word = parts.findLast((part) => WORD.test(part) && !OTHER.test(part));
  // Only a plural names a resource: `/webhooks/stripe` and `/carts/1/complete` do not.
  return word === undefined || !word.endsWith("s") ? "operation" : nounOf(word.toLowerCase());
}

/**
 * A row of `gift_cards` is a `gift card` on the route `POST /gift-cards`. Undefined if the route does not use the name
 * of the table, because a name such as `ba_jwks` makes no noun.
 */
export function rowNameOf(table: string, route: string): string | undefined {
  const noun = nounOf(table.replace(/^\w+\./, ""));
  return route.split("/").map(nounOf).includes(noun) ? noun : undefined;
}

function nounOf(name: string): string {
  return singular(
    name
      .replace(/([a-z])([A-Z])/g, "$1 $2")
      .replace(/[_-]+/g, " ")
      .toLowerCase(),
  );
}

function singular(word: string): string {
  if (/(ss|us|is|\b[sm]ms)$/.test(word)) return word;
  if (word.endsWith("ies")) return `${word.slice(0, -3)}y`;
  return word.replace(/(?<=x|ch|sh|ss)es$|s$/, "");
}
