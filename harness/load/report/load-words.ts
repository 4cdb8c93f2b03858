/** The figures of a load in words, the same in every format. */
import type { Machine } from "./measurement.ts";

export function countText(count: number): string {
  return Math.round(count).toLocaleString("en-US");
}

export function rateText(rate: number): string {
  return rate >= 10 ? countText(rate) : String(Number(rate.toFixed(1)));
}

export function timeText(micros: number): string {
  if (micros >= 999_500) return `${(micros / 1_000_000).toFixed(1)} s`;
  return `${(micros / 1000).toFixed(micros >= 9_950 ? 0 : 1)} ms`;
}

/** Formats a share as a percentage. A share above zero is never shown as 0 %. */
export function percentText(share: number): string {
  const percent = share * 100;
  if (percent > 0 && percent < 0.01) return "below 0.01 %";
  return `${Number(percent.toFixed(percent >= 10 ? 0 : percent >= 1 ? 1 : 2))} %`;
}

/** Texts in a load's `reasons` that a report also shows elsewhere. */
export const LOAD_INTERRUPTED = "the load was interrupted";

export function thresholdText({ text, reason }: { readonly text: string; readonly reason: string }): string {
  return `${text}: ${reason}`;
}

export const NOTHING = "–";

export function countOf(number: number): string {
  return number.toLocaleString("en-US");
}

export function machineText({ machine }: { readonly machine: Machine }): string {
  const { processors, model, memoryBytes, system, node } = machine;
  return `${processors} × ${model}, ${Math.round(memoryBytes / 2 ** 30)} GiB, ${system}, Node ${node}`;
}
