// SPDX-License-Identifier: Apache-2.0
// visits.js: remembers what was shown, for Back, Forward and the return to a tab.
//
// A visit is { view, question, choices, place }. Equal questions have the same output. The place has the scroll position as
// { top, left }, the open "record", and the "page" that records.js stores there. Browsers save their history on disk, so it gets
// nothing from the files.
import { $ } from './text.js';

const visits = new Map();
const latestOfView = new Map();
let current;
let count = 0;
// The place of the output on the screen. After returnTo(), that is not yet the place of the current visit.
let shown = {};

function notePlace() {
  const { scrollTop, scrollLeft: left, scrollHeight, clientHeight } = $('output');
  // After Stop, the rows are gone, and 0 would not be their position.
  const top = scrollHeight > clientHeight ? scrollTop : undefined;

  if ($('result').ariaBusy === 'false')
    Object.assign(shown, { top, left, record: !$('record').hidden && $('record').dataset.offset });
}

// Returns the place, which is empty unless this is a return to the view's last question.
export function beginVisit(view, question, choices, isReturn) {
  const latest = latestOfView.get(view);
  const isSame = latest?.question === question;
  const isNewEntry = current && !(isSame && latest === current);
  // Entries outlive a reload, after which the count starts again.
  const id = `${performance.timeOrigin}/${count++}`;

  notePlace();
  shown = isSame && isReturn ? { ...latest.place } : {};
  current = { view, question, choices, place: shown };
  latestOfView.set(view, current);
  visits.set(id, current);
  history[isNewEntry ? 'pushState' : 'replaceState']({ id, name: view.name }, '');
  return shown;
}

// Returns the choices of an entry in the history, unless its inputs were closed.
export function returnTo({ id }) {
  current = visits.get(id);
  if (current) latestOfView.set(current.view, current);
  return current?.choices;
}

export function forgetVisits() {
  visits.clear();
  latestOfView.clear();
  current = undefined;
}
