/** Derives the name of the resource that an operation creates from its request path. */

const WORD = /^[a-z][a-z_-]{1,23}$/i;
/** Parts of a path that name no resource. */
const OTHER = /^(api|rest|v\d+|create|new|submit)$/i;

/** Returns `order` for `/v1/orders`, or `operation` if the path names no resource. */
export function resourceNameOf(path: string): string {
  const parts = (path.split(/[?#]/)[0] ?? "").split("/");
  const word = parts.findLast((part) => WORD.test(part) && !OTHER.test(part));
  // Only a plural names a resource: `/webhooks/stripe` and `/carts/1/complete` do not.
  return word === undefined || !word.endsWith("s") ? "operation" : nounOf(word.toLowerCase());
}

/**
 * Returns the noun for one row of a table, such as `gift card` for `gift_cards` on `POST /gift-cards`. Returns
 * undefined if the route lacks the table's name, because a name such as `ba_jwks` is not a readable noun.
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
