/** A table, a call, or the response, with how it ends wrong, such as `orders: extra`. Files of known failures have these. */

export const RESPONSE = "response";

export function wrongAt(place: string, how: string): string {
  return `${place}: ${how}`;
}

export function placeOfWrong(wrong: string): string {
  return wrong.replace(/: [\w-]+$/, "");
}

export function isExtra(wrong: string): boolean {
  return wrong === wrongAt(placeOfWrong(wrong), "extra");
}
