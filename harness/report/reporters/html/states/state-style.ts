/** The CSS of the section on states. Marks differ in their words and lines too, and not only in colour. */
export const STATE_STYLE = `#states { --tone: var(--edge); --tint: var(--bg); overflow-wrap: anywhere; }
#states .way { --tone: var(--ink); }
#states .failed { --tone: var(--harm); --tint: var(--harm-tint); }
#states .asked { --tone: var(--fault); --tint: var(--fault-tint); }
#states .new { --tone: var(--work); --tint: var(--work-tint); }
#states b { color: var(--tone); font-weight: 620; }
#states .object { margin-top: 24px; padding-top: 16px; border-top: 1px solid var(--line); }
#states h3 { font-size: 16px; line-height: 24px; }
#states h3 span { font-size: 14px; font-weight: 400; margin-inline-start: 8px; }
#states th, #states td { min-width: 160px; }
.finding { margin-block: 12px 20px; }
.finding > b { font-size: 16px; line-height: 24px; }
.finding ol { display: flex; flex-wrap: wrap; gap: 8px 28px; margin-top: 8px; }
.finding li { position: relative; padding: 6px 10px; border: 1px solid var(--tone); border-radius: 4px; background: var(--tint); font-size: 13px; }
.finding li:last-child { border-width: 3px; padding-block: 4px; }
.finding li:not(:last-child)::after { content: "→"; position: absolute; top: 6px; left: 100%; width: 30px; text-align: center; }
#states svg { display: block; }
#states text { font: 12px var(--mono); font-variant-ligatures: none; text-anchor: middle; fill: var(--ink); }
#states text.name, #states text.mark { font-weight: 700; }
#states text.detail { fill: var(--soft); }
#states .label:is(.failed, .asked, .new) .mark, #states .tip { fill: var(--tone); }
#states .shaft { fill: none; stroke: var(--tone); }
#states .label rect { fill: var(--tint); }
#states .box rect { fill: var(--raised); stroke: var(--tone); }
#states .stub rect { fill: var(--bg); stroke-dasharray: 2 3; }
#states :is(.failed, .asked, .new) rect { stroke: var(--tone); }
#states g:is(.way, .asked) { stroke-width: 2.5; }
#states g.failed { stroke-width: 3.5; }
#states g:is(.asked, .new) { stroke-dasharray: 7 3; }
@media (max-width: 760px) {
.finding ol { flex-direction: column; }
.finding li:not(:last-child)::after { content: none; }
}
@media (forced-colors: active) {
#states { --bg: Canvas; --raised: Canvas; --ink: CanvasText; --soft: CanvasText; }
#states svg g[class] { --tone: CanvasText; --tint: Canvas; }
}
@media print { #states svg { max-width: 100%; height: auto; } }
`;
