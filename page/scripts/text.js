// SPDX-License-Identifier: Apache-2.0
// text.js: shows what a command printed, with its colours. Text only ever becomes text nodes.

const STYLES = new Map([['1', 'bold'], ['2', 'dim'], ['31', 'red'], ['32', 'green'], ['33', 'yellow']]);
const COLOR = /\x1b\[([\d;]*)m/; // eslint-disable-line no-control-regex

// The browser lays out only the groups that are in sight; page.css guesses the height of the others.
const GROUP_OF_LINES = /(?:[^\n]*\n|[^\n]+$){1,200}/g;

export const $ = (id) => document.getElementById(id);
export const withoutColors = (text) => text.replace(new RegExp(COLOR, 'g'), '');

export function element(tag, properties) {
  return Object.assign(document.createElement(tag), properties);
}

function restyle(styles, codes) {
  for (const code of codes.split(';')) {
    if (STYLES.has(code)) styles.add(STYLES.get(code));
    else styles.clear();
  }
}

// Returns pieces as { textContent, className }. "styles" are those in effect, before the call and after it.
export function styled(text, styles = new Set()) {
  return text.split(COLOR).flatMap((part, index) => {
    if (index % 2) restyle(styles, part);
    return index % 2 || !part ? [] : { textContent: part, className: [...styles].join(' ') };
  });
}

function groupOf(text, styles) {
  const group = element('div');

  for (const piece of styled(text, styles)) group.append(piece.className ? element('span', piece) : piece.textContent);
  return group;
}

export function showText(place, text) {
  const styles = new Set();

  place.replaceChildren(...(text.match(GROUP_OF_LINES) ?? []).map((lines) => groupOf(lines, styles)));
}

// For names that kmeta has not printed: control characters could hide or reorder what is around them.
export function harmless(text) {
  return text.replace(/[\p{Cc}\p{Bidi_Control}]/gu, '\ufffd');
}
