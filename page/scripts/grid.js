// SPDX-License-Identifier: Apache-2.0
// grid.js: turns the text of a table into cells, and shows those as an HTML table.
import { $, element } from './text.js';

// More rows would block the page for seconds.
const MOST_ROWS = 5000;
// A longer name wraps, so that it does not push the facts under the links.
const LONG_NAME = 34;
const NAME_COLUMNS = ['topic', 'principal', 'resource'];
// The end of a longer text may need scrolling.
const LONGEST_FACT = 48;
const PADDING = 3;
const HEADER = /^ *[a-z][a-z-]*( {2,}[a-z][a-z-]*)*$/;
// Two blanks end a cell, except inside a quoted value.
const CELL = /(?:(?<![^ =])"(?:[^"\\]|\\.)*"(?![^ ])|[^ ]| (?<! {2})(?! ))+/g;
const WORD = /(?:(?<![^ =])"(?:[^"\\]|\\.)*"(?![^ ])|[^ ])+/g;

// Only one blank follows a cell that overflows its column. If that leaves a doubt, the line stays in one piece.
function cellsOf(line, count) {
  return [CELL, WORD].map((part) => line.trim().match(part)).find((cells) => cells?.length === count) ?? [line];
}

// Returns { columns, rows }, or nothing if the text is to stay text. Empty lines separate several tables.
export function parseTable(text) {
  const [header = '', ...lines] = text.split('\n').slice(0, -1);

  if (!HEADER.test(header) || lines.includes('') || lines.length > MOST_ROWS) return undefined;
  const columns = header.match(WORD);

  return { columns, rows: lines.map((line) => cellsOf(line, columns.length)) };
}

function holding(tag, properties, children) {
  const parent = element(tag, properties);

  parent.append(...children);
  return parent;
}

function headingOf(name, className, { sort, onSort }) {
  const ariaSort = sort === name ? 'ascending' : sort === `-${name}` ? 'descending' : null;
  const onclick = () => onSort(sort === name ? `-${name}` : name);

  return holding('th', { scope: 'col', className, ariaSort }, [element('button', { textContent: name, onclick })]);
}

// Tab stops only in the first row, so that it can leave the table. The arrow keys reach the others.
function pressOnLink(event) {
  const cell = event.target.parentElement;
  const step = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] }[event.key];

  if (!step || event.altKey || event.metaKey) return;
  const row = event.currentTarget.rows[cell.parentElement.sectionRowIndex + step[0]];

  row?.lastChild.children[[...cell.children].indexOf(event.target) + step[1]]?.focus();
  event.preventDefault();
}

// Returns the CSS width of each column with long names: what the links and the columns up to "problems" leave.
function widthsOfNames(columns, rows, links) {
  const widths = columns.map((name, column) => Math.max(name.length, ...rows.map((cells) => cells[column].length)));
  const isLong = columns.map((name, column) => NAME_COLUMNS.includes(name) && widths[column] > LONG_NAME);
  const facts = widths.slice(0, columns.indexOf('problems') + 1 || undefined).map((width, column) => (isLong[column] ? 0 : width));
  const used = [...facts, ...links.map((link) => link.length)]
    .reduce((sum, width) => sum + Math.min(width, LONGEST_FACT) + PADDING, 0);
  const share = `(100cqi - ${used}ch) / ${isLong.filter(Boolean).length}`;

  return widths.map((width, column) => (isLong[column] ? `clamp(20ch, ${share}, ${width + PADDING}ch)` : ''));
}

// "actions" has the value of --sort, onSort(value), the "links" of each row, and onLink(link, index of the row).
export function showGrid({ columns, rows }, actions) {
  const isWhole = (cells) => cells.length === columns.length;
  const nameWidths = widthsOfNames(columns, rows.filter(isWhole), actions.links);
  const classes = columns.map((_, column) => {
    if (nameWidths[column]) return 'wrapped';
    const texts = rows.filter(isWhole).map((cells) => cells[column]).filter((text) => !/^(-|\?|none)$/.test(text));

    return texts.length && texts.every((text) => /^\d+$/.test(text)) ? 'number' : '';
  });
  const linksOf = (index) => actions.links.map((link) =>
    element('button', { textContent: link.toLowerCase(), tabIndex: index ? -1 : 0, onclick: () => actions.onLink(link, index) }));
  const rowOf = (cells, index) => holding('tr', {}, isWhole(cells)
    ? [...cells.map((textContent, column) => element('td', { textContent, className: classes[column] })),
      holding('td', { className: 'links' }, linksOf(index))]
    : [element('td', { textContent: cells[0], colSpan: columns.length + 1 })]);
  const headings = columns.map((name, column) => headingOf(name, classes[column], actions));

  headings.forEach((heading, column) => { heading.firstChild.style.minWidth = nameWidths[column]; });
  $('output').replaceChildren(holding('table', {}, [
    holding('thead', {}, [holding('tr', {}, [...headings, element('td', { className: 'links' })])]),
    holding('tbody', { onkeydown: pressOnLink }, rows.map(rowOf)),
  ]));
}
