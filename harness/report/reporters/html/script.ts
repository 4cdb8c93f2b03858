/**
 * The page's optional script. It adds copy buttons and j/k navigation, and expands a collapsed section when a link
 * points into it.
 */
export const SCRIPT = `const copy = async (text) => {
  try { await navigator.clipboard.writeText(text); return true; } catch { return false; }
};
for (const button of document.querySelectorAll("button[data-copy]")) {
  button.hidden = false;
  const label = button.textContent;
  button.addEventListener("click", async () => {
    const source = document.getElementById(button.dataset.copy);
    const done = await copy(source.textContent.trim());
    if (!done) getSelection().selectAllChildren(source);
    button.textContent = done ? "Copied" : "Selected: press Ctrl+C";
    setTimeout(() => { button.textContent = label; }, 1600);
  });
}
addEventListener("keydown", (event) => {
  if (event.target.matches("input") || event.ctrlKey || event.metaKey || event.altKey) return;
  const step = { j: 1, k: -1 }[event.key];
  if (step === undefined) return;
  const stops = [...document.querySelectorAll("main > section")];
  const here = stops.findLastIndex((stop) => stop.getBoundingClientRect().top < 60);
  const stop = stops[Math.min(Math.max(here + step, 0), stops.length - 1)];
  stop.tabIndex = -1;
  stop.focus({ preventScroll: true });
  stop.scrollIntoView();
});
const openAddressed = () => {
  const target = location.hash.length > 1 && document.getElementById(decodeURIComponent(location.hash.slice(1)));
  const fold = target && target.closest("details");
  for (let one = fold; one; one = one.parentElement.closest("details")) one.open = true;
  if (fold) { target.hidden = false; target.scrollIntoView(); }
};
addEventListener("hashchange", openAddressed);
openAddressed();
`;
