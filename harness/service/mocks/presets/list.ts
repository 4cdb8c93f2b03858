/** Every preset. Each environment gets its own instance, with its own objects. */
import type { DependencyFile, PresetId } from "../../../model/target/target-dependencies.ts";
import type { Preset } from "../preset.ts";
import { processorPreset } from "./processor.ts";
import { smtpPreset } from "./smtp.ts";
import { stripePreset } from "./stripe.ts";

export const PRESETS: Readonly<Record<PresetId, (file?: DependencyFile) => Preset>> = {
  stripe: stripePreset,
  smtp: smtpPreset,
  processor: () => processorPreset(),
};
