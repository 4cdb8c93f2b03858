/** Guesses from its name whether a resource can be reused for many operations. */

/** Operations do not use these up, so one for each caller is enough. */
const LASTING =
  /(account|customer|user|flow|product|project|organi[sz]ation|tenant|wallet|ledger|merchant|workspace|app|application|region|queue|channel|topic|plan)_id$/;

/** `step`: such as `account_id`. */
export function isLasting(step: string): boolean {
  return LASTING.test(step.replace(/(_id)?$/, "_id"));
}
