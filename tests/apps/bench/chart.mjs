// Draws a benchmark's ratios as an SVG bar chart.
import { median } from "./statistics.mjs";

const [WIDTH, LEFT, RIGHT, TOP, ROW, BOTTOM] = [720, 150, 40, 44, 28, 30];
const TICK = 0.25;

const escape = (text) => text.replace(/[<>&]/g, (character) => `&#${character.charCodeAt(0)};`);
const label = (x, y, anchor, text, style = "") => `<text x="${x}" y="${y}" text-anchor="${anchor}"${style}>${escape(text)}</text>`;
const line = (x1, y1, x2, y2, color) => `<line x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}" stroke="${color}"/>`;

/** `rows` maps a name to the ratios of its rounds. A bar shows their median, and a line their range. */
export function barChart(title, rows) {
  const ticks = Math.ceil(Math.max(1, ...Object.values(rows).flat()) / TICK);
  const x = (ratio) => Math.round(LEFT + ((WIDTH - LEFT - RIGHT) * ratio) / (ticks * TICK));
  const end = TOP + ROW * Object.keys(rows).length;
  // The background is opaque, so that the text is readable on dark pages too.
  const parts = [`<rect width="100%" height="100%" fill="#fff"/>`, label(WIDTH / 2, 24, "middle", title, ` font-weight="bold"`)];
  for (let tick = 0; tick <= ticks; tick++) {
    const ratio = tick * TICK;
    parts.push(line(x(ratio), TOP, x(ratio), end, ratio === 1 ? "#555" : "#ddd"), label(x(ratio), end + 18, "middle", ratio.toFixed(2)));
  }
  Object.entries(rows).forEach(([name, ratios], index) => {
    const [y, middle] = [TOP + ROW * (index + 0.5), median(ratios, Number)];
    parts.push(
      label(LEFT - 10, y + 4, "end", name),
      `<rect x="${LEFT}" y="${y - 9}" width="${x(middle) - LEFT}" height="18" fill="#9ecae1"/>`,
      line(x(Math.min(...ratios)), y, x(Math.max(...ratios)), y, "#000"),
      label(LEFT + 6, y + 4, "start", middle.toFixed(2)),
    );
  });
  const size = `width="${WIDTH}" height="${end + BOTTOM}"`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="sans-serif" font-size="13">\n${parts.join("\n")}\n</svg>\n`;
}
