// SPDX-License-Identifier: Apache-2.0
// result.js: shows the work in progress, and its result. New work ends the earlier one.
import { doJob } from './jobs.js';
import { MEBIBYTE, OUTPUT_LIMIT } from './limits.js';
import { $, element, harmless, showText } from './text.js';

let work = new AbortController();
let began = 0;

export function showStatus(text, isBusy = false) {
  $('status').textContent = text;
  $('busy').hidden = !isBusy;
  $('result').setAttribute('aria-busy', isBusy);
}

export const showProgress = (text) => showStatus(text, true);

export function showCommand(line) {
  $('command').textContent = harmless(line);
}

// The frame has an origin of its own, so the report cannot reach the page or its files.
export function showOutput({ output = '', messages = '', failure = '', isReport }) {
  showText($('messages'), failure || messages);
  showText($('output'), isReport ? '' : output);
  $('report')?.remove();
  if (isReport) $('panes').append(element('iframe', { id: 'report', title: 'Report', sandbox: 'allow-scripts', srcdoc: output }));
}

function statusOf({ failure, isCut, status }) {
  if (failure) return 'failed';
  if (isCut) return `only the first ${OUTPUT_LIMIT / MEBIBYTE} MiB of output: add a filter`;
  return `exit status ${status}, ${((performance.now() - began) / 1000).toFixed(1)} s`;
}

export function showResult(result) {
  showOutput(result);
  showStatus(statusOf(result));
}

// Returns the signal that ends the new work.
export function beginWork() {
  work.abort();
  work = new AbortController();
  began = performance.now();
  $('record').hidden = true;
  showCommand('');
  showOutput({});
  $('output').scrollTo(0, 0);
  showProgress('reading');
  return work.signal;
}

export function stopWork() {
  work.abort();
  showStatus('stopped');
}

// Returns a function that runs a command line on the entries; "how" is for run() of worker.js.
export function runner(entries, signal, onProgress = () => {}) {
  return (words, how) => doJob({ job: 'run', program: 'kmeta', entries, words, ...how }, signal, onProgress);
}

export const colored = (command) => command.toSpliced(2, 0, '--color=always');
