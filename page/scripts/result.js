// SPDX-License-Identifier: Apache-2.0
// result.js: shows the work in progress, and its result. New work ends the earlier one.
import { doJob } from './jobs.js';
import { statusOf } from './status.js';
import { $, element, harmless, showText } from './text.js';

let work = new AbortController();
let began = 0;

export function showStatus(text, isBusy = false) {
  Object.assign($('status'), { textContent: text, title: '' });
  $('busy').hidden = !isBusy;
  $('result').setAttribute('aria-busy', isBusy);
}

export const showProgress = (text) => showStatus(text, true);

export function showCommand(line) {
  $('command').textContent = harmless(line);
}

// The frame has an origin of its own, so the report cannot reach the page or its files.
export function showOutput({ output = '', messages = '', failure = '', damage = '', isReport }) {
  showText($('damage'), damage);
  showText($('messages'), failure || messages);
  showText($('output'), isReport ? '' : output);
  $('count').textContent = '';
  $('report')?.remove();
  if (isReport) $('panes').append(element('iframe', { id: 'report', title: 'Report', sandbox: 'allow-scripts', srcdoc: output }));
}

// Leaves the output as it is.
export function showOutcome(result) {
  showText($('messages'), result.failure || result.messages || '');
  showStatus(statusOf(result));
  if (!result.failure && !result.isCut)
    $('status').title = `exit status ${result.status}, ${((performance.now() - began) / 1000).toFixed(1)} s`;
}

export function showResult(result) {
  showOutput(result);
  showOutcome(result);
}

// Returns the signal for more work on what is shown, also after Stop.
export function continueWork() {
  if (work.signal.aborted) work = new AbortController();
  began = performance.now();
  return work.signal;
}

// Returns the signal that ends the new work.
export function beginWork() {
  work.abort();
  work = new AbortController();
  began = performance.now();
  $('record').hidden = true;
  showCommand('');
  // An empty output is hidden, and would come back with its old position.
  $('output').scrollTo(0, 0);
  showOutput({});
  showProgress('reading');
  return work.signal;
}

export function stopWork() {
  work.abort();
  showStatus('stopped');
}

// Returns a function that runs a command line on the entries; "how" is for run() of worker.js. Its result also has the "command".
export function runner(entries, signal, onProgress = () => {}) {
  return async (words, how) =>
    ({ ...(await doJob({ job: 'run', program: 'kmeta', entries, words, ...how }, signal, onProgress)), command: words });
}

export const colored = (command) => command.toSpliced(2, 0, '--color=always');
