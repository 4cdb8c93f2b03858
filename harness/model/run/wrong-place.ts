/**
 * Labels such as `orders: extra`, which say how a table, a call, or the response is wrong.
 * Files of known failures store them.
 */

export const RESPONSE = "response";

export function placeOfRule(name: string): string {
  return `rule ${name}`;
}

export function wrongAt(place: string, how: string): string {
  return `${place}: ${how}`;
}

export function placeOfWrong(wrong: string): string {
  return wrong.replace(/: [\w-]+$/, "");
}

export function isExtra(wrong: string): boolean {
  return wrong === wrongAt(placeOfWrong(wrong), "extra");
}
