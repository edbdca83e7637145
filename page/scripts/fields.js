// SPDX-License-Identifier: Apache-2.0
// fields.js: the pane with all fields of one record, which leads to the history of its topic and to the state after it.
import { fieldsCommand, pointAfter } from './queries.js';
import { runner } from './result.js';
import { revealRow } from './rows.js';
import { $, element, harmless, showText } from './text.js';
import { operandsOf } from './views.js';
import { forShell, isPlainName } from './words.js';

let work = new AbortController();

function addLink(text, onclick) {
  $('links').append(element('button', { textContent: harmless(text), onclick }));
}

export function closeFields() {
  const row = $('output').querySelector('[aria-current]');

  work.abort();
  if (!$('record').hidden) row?.focus({ preventScroll: true });
  row?.removeAttribute('aria-current');
  $('record').hidden = true;
}

function openPane(row, offset) {
  closeFields();
  work = new AbortController();
  row.setAttribute('aria-current', true);
  // The pane also opens by itself on the return to Records, when the user may be typing.
  if (!document.activeElement.matches('input')) row.focus({ preventScroll: true });
  Object.assign($('record'), { hidden: false, ariaBusy: true });
  $('record').dataset.offset = offset;
  revealRow(row);
  $('record-title').textContent = `Record ${offset}`;
  $('links').replaceChildren();
  showText($('fields'), 'reading');
}

// Only the command can tell whether the state is known.
async function offerState({ entries, address, goTo }, point, signal) {
  const { status, messages, failure } = await runner(entries, signal)(['kmeta', 'image', ...operandsOf(address, point)]);
  const what = /\d/.test(point) ? 'State after this record' : 'State of this snapshot';

  if (signal.aborted) return;
  if (status < 2) addLink(what, () => goTo('Image', point || '@end'));
  else $('links').append(element('span', { className: 'dim', textContent: `${what}: unknown`, title: failure ?? messages }));
}

// The text is shown as printed, since JSON.parse() rounds numbers of 64 bits.
export async function showFields(source, query, row, offset, pageSignal) {
  openPane(row, offset);
  const signal = AbortSignal.any([pageSignal, work.signal]);
  const { output = '', messages, failure, isCut } = await runner(source.entries, signal)(fieldsCommand(query, offset));

  if (signal.aborted) return;
  const { topic, data } = (output && !isCut && JSON.parse(output)[0]) || {};
  const word = topic && (isPlainName(topic) ? topic : data?.topicId);
  const point = pointAfter(query, offset);

  showText($('fields'), failure ?? output + (isCut ? '\n(truncated; download the record to see all of it)' : messages));
  if (word) addLink(`History of ${topic}`, () => source.goTo('History', forShell([`--topic=${word}`])));
  if (point !== undefined) await offerState(source, point, signal);
  if (!signal.aborted) $('record').ariaBusy = false;
}
