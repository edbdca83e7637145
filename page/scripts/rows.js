// SPDX-License-Identifier: Apache-2.0
// rows.js: shows the lines of a dump as rows that can be clicked, and that page.css shortens as a narrow terminal does.
import { $, element, showText, styled, withoutColors } from './text.js';

// The offset, and after the time, the epoch and the type, the end of a folded run.
const ROW = /^ *(-?\d+) {2}(?:(?:\S+ +){3}\d+ folded, up to offset (\d+))?/;
const HEAD = /^( *\d+) {2}(\S+)T([\d:.]{12})(\S*) +e(\S+) +(\S+) */d;
// PARTITION_CHANGE is the most common type.
const TYPE_WIDTH = 16;
// An element for each line of a huge output would block the page for seconds, so later lines are plain text.
const CLICKABLE_LINES = 500;

export function lineOf(text) {
  const [, first, last] = (text.endsWith('\n') && ROW.exec(withoutColors(text))) || [];

  return first ? { text, isRow: true, isFolded: Boolean(last), first: BigInt(first), last: BigInt(last ?? first) } : { text };
}

// Returns the ranges of a line that its short form omits, and the heading that stands in for them.
function shortFormOf(text, offsetWidth) {
  const match = HEAD.exec(withoutColors(text));

  if (!match) return { omitted: [] };
  const [whole, offset, , clock, , , type] = match.indices;

  return {
    heading: `${match[2]} (${match[4]}), epoch ${match[5]}`,
    omitted: [[0, offset[1] - offsetWidth], [offset[1] + 1, clock[0]], [clock[1], type[0] - 1],
      [Math.max(type[1], type[0] + TYPE_WIDTH) + 1, whole[1]]],
  };
}

// Each piece of text becomes those outside and inside the ranges.
function markOmitted(pieces, ranges) {
  let end = 0;

  return pieces.flatMap(({ textContent: text, className }) => {
    const start = end;
    const cuts = [0, ...ranges.filter(([from, to]) => from < to).flat().map((at) => Math.max(0, at - start))];

    end += text.length;
    return cuts.map((cut, index) =>
      ({ textContent: text.slice(cut, cuts[index + 1]), className: index % 2 ? `${className} long` : className }));
  }).filter(({ textContent }) => textContent);
}

// scrollIntoView() also scrolls sideways, away from the fields that are being read.
export function revealRow(row) {
  const { scrollLeft } = $('output');

  row.scrollIntoView({ block: 'nearest' });
  $('output').scrollLeft = scrollLeft;
}

// A browser would copy neither the omitted ranges nor the headings, and so no date.
export function copyRows(event) {
  const range = getSelection().rangeCount === 1 && getSelection().getRangeAt(0);

  if (!range || !$('output').contains(range.commonAncestorContainer) || !range.cloneContents().querySelector('.long')) return;
  event.clipboardData.setData('text/plain', range.toString());
  event.preventDefault();
}

function pressOnRow(event) {
  const rows = [...$('output').querySelectorAll('.row')];
  const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];

  if (event.key === 'Enter' || event.key === ' ') event.target.click();
  else if (step) rows[rows.indexOf(event.target) + step]?.[$('record').hidden ? 'focus' : 'click']();
  else return;
  revealRow(document.activeElement);
  event.preventDefault();
}

// Tab stops at only one row, so that the buttons below the rows are near.
function makeTabStop(row) {
  $('output').querySelector('.row[tabindex="0"]')?.setAttribute('tabindex', -1);
  row?.setAttribute('tabindex', 0);
}

// Returns the elements of the rows by their offset.
export function showRows(lines, { isWide, isBackward, onOpen }) {
  const clickable = lines.slice(0, CLICKABLE_LINES);
  const offsetWidth = Math.max(...clickable.map(({ first = '' }) => String(first).length));
  const add = (properties) => $('output').appendChild(element('section', properties));
  // The last heading would stay above the plain lines, whatever their date.
  const isLong = isWide || lines.length > CLICKABLE_LINES;
  const rows = new Map();
  let lastHeading;

  $('output').replaceChildren();
  for (const { text, isRow, first } of clickable) {
    const { heading = lastHeading, omitted } = isLong ? { omitted: [] } : shortFormOf(text, offsetWidth);

    if (heading !== lastHeading) add({ className: 'heading dim' }).dataset.text = lastHeading = heading;
    const row = add(isRow && {
      className: 'row', role: 'button', tabIndex: -1,
      onclick: () => onOpen(row, first), onkeydown: pressOnRow, onfocus: () => makeTabStop(row),
    });

    for (const piece of markOmitted(styled(text), omitted)) row.append(element('span', piece));
    if (isRow) rows.set(first, row);
  }
  showText(add(), lines.slice(CLICKABLE_LINES).map(({ text }) => text).join(''));
  makeTabStop([...rows.values()].at(isBackward ? -1 : 0));
  return rows;
}
