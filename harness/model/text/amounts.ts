/** Recognises amounts by the name of their field, to choose requests. Judges ask `isNamedAsQuantity` instead. */

/** How much a request moves, which another request may change. */
export const AMOUNT = /amount|quantity|^(cents|credits|points|sum)$/i;
/** Money that is paid. */
export const PRICE = /amount|price|total|cents/i;
/** Like `PRICE`, where a wrong guess cannot change a verdict. */
export const MONEY = /amount|price|total|cents|money/i;
/** A field that determines the outcome, even if no response shows it. */
export const DECISIVE = /amount|price|total|quantity|currency|money/i;
/** What a new account or product starts with, and later requests use up. */
export const FUNDS = /balance|stock|inventory|^(available|initial|opening)/i;
