/** Guesses from its name whether a resource can be reused for many operations. */

/** Matches the ids of resources that operations do not use up, so one resource per caller is enough. */
const LASTING =
  /(account|customer|user|flow|product|project|organi[sz]ation|tenant|wallet|ledger|merchant|workspace|app|application|region|queue|channel|topic|plan)_id$/;

/** Whether a setup step, such as `account_id`, creates a reusable resource. */
export function isLasting(step: string): boolean {
  return LASTING.test(step.replace(/(_id)?$/, "_id"));
}
