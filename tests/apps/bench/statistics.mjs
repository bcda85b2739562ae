// Medians and ranges of the rounds of a benchmark.

export const median = (all, value) => all.toSorted((a, b) => value(a) - value(b))[Math.floor((all.length - 1) / 2)];

export function withRange(ratios) {
  const range = ` (${Math.min(...ratios).toFixed(2)}–${Math.max(...ratios).toFixed(2)})`;
  return median(ratios, Number).toFixed(2) + (ratios.length > 1 ? range : "");
}
