/** Names in columns, sorted downwards, as `ls` prints them on a terminal. */

const GAP = 2;
/** The narrowest column: a name of two letters and the gap. */
const MIN_WIDTH = 4;

function widthsOf(names: readonly string[], rows: number): number[] {
  const widths: number[] = [];
  for (let at = 0; at < names.length; at += rows) {
    widths.push(GAP + Math.max(...names.slice(at, at + rows).map((name) => name.length)));
  }
  return widths;
}

/** As many columns as fit into `screenWidth`; a single one without it. */
export function inColumns(names: readonly string[], screenWidth = 0): string[] {
  for (let columns = Math.min(names.length, Math.trunc(screenWidth / MIN_WIDTH)); columns > 1; columns--) {
    const rows = Math.ceil(names.length / columns);
    const widths = widthsOf(names, rows);
    if (widths.length < columns || widths.reduce((sum, width) => sum + width, 0) > screenWidth) continue;
    return Array.from({ length: rows }, (_, row) => {
      const cells = widths.map((width, column) => (names[row + column * rows] ?? '').padEnd(width));
      return cells.join('').trimEnd();
    });
  }
  return [...names];
}
