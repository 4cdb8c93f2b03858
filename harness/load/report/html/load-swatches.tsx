/** The small pictures by which the legends of a load's charts explain areas and marks. */
import type { VNode } from "preact";
import { HarmMark } from "./load-marks.tsx";

const box = (look: string): VNode => <rect class={look} x={1} y={1} width={18} height={12} />;

export const SWATCHES = {
  dark: box("dot"),
  light: box("part"),
  area: box("area"),
  shortfall: box("shortfall"),
  fault: box("band fault"),
  harm: box("band harmed"),
  level: <path class="level" d="M1 7H19" />,
  dot: <circle class="dot" cx={10} cy={7} r={4} />,
  ring: <circle class="open" cx={10} cy={7} r={4} />,
  heldDot: <circle class="held-dot" cx={10} cy={7} r={6} />,
  brokenDot: <circle class="broken-dot" cx={10} cy={7} r={6} />,
  harmMark: <HarmMark x={10} y={7} />,
};
