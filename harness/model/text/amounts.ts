/** Recognises amounts by the name of their field, to choose requests. Judges ask `isNamedAsQuantity` instead. */

/** Names of fields that say how much a request moves or uses, such as `quantity`. */
export const AMOUNT = /amount|quantity|^(cents|credits|points|sum)$/i;
/** Names of fields with a sum of money to pay. */
export const PRICE = /amount|price|total|cents/i;
/** Like `PRICE`, but wider. Use it only where a wrong guess cannot change a verdict. */
export const MONEY = /amount|price|total|cents|money/i;
/** A field that determines the outcome, even if no response shows it. */
export const DECISIVE = /amount|price|total|quantity|currency|money/i;
/** Names of fields with the initial balance or stock of an account or product, which later requests use up. */
export const FUNDS = /balance|stock|inventory|^(available|initial|opening)/i;
