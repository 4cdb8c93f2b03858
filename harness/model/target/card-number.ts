/** Recognises a payment card number by its digits, for fields with a vague name such as `number`. */
import { snakeCased } from "../../core/snake-cased.ts";

const NUMBER_FIELD = /(^|_)(number|num|no|nr|pan|card|cc)$/;
/** The prefixes and lengths of the large card networks. A timestamp matches none of them. */
const CARD_DIGITS = /^((4\d|5[1-5]|2[2-7]|35|6\d)\d{14}|3[47]\d{13}|3[068]\d{12})$/;

export function isCardNumber(name: string, value: string): boolean {
  if (!NUMBER_FIELD.test(snakeCased(name))) return false;
  const digits = value.replaceAll(/[ -]/g, "");
  return CARD_DIGITS.test(digits) && luhnSumOf(digits) % 10 === 0;
}

function luhnSumOf(digits: string): number {
  const terms = [...digits].reverse().map((digit, at) => Number(digit) * (1 + (at % 2)));
  return terms.reduce((sum, term) => sum + (term > 9 ? term - 9 : term), 0);
}
