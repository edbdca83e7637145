// SPDX-License-Identifier: Apache-2.0
// main.js: connects the controls of the page with the jobs.
import { listChosen, listDropped } from './dropped.js';
import { doJob } from './jobs.js';
import { MEBIBYTE, OUTPUT_LIMIT } from './limits.js';
import { element, harmless, showText } from './text.js';
import { commandOf, forShell, pathsFor, VIEWS } from './views.js';

const $ = (id) => document.getElementById(id);

const state = {
  entries: [],
  addresses: [],
  view: VIEWS[0],
  path: '', // the chosen address; empty for all
  typed: new Map(VIEWS.map((view) => [view, view.typed ?? ''])),
  work: new AbortController(),
};

// ---- results ----

function showStatus(text, isBusy) {
  $('status').textContent = text;
  $('busy').hidden = !isBusy;
  $('result').setAttribute('aria-busy', isBusy);
}

const showProgress = (text) => showStatus(text, true);

// The frame has an origin of its own, so the report cannot reach the page or its files.
function showOutput({ output = '', messages = '', failure = '' }) {
  const isReport = state.view.command.includes('--output=html') && output.startsWith('<!doctype html>');

  showText($('messages'), failure || messages);
  showText($('output'), isReport ? '' : output);
  $('report')?.remove();
  if (isReport) $('result').append(element('iframe', { id: 'report', title: 'Report', sandbox: 'allow-scripts', srcdoc: output }));
}

function statusOf({ failure, isCut, status }, milliseconds) {
  if (failure) return 'failed';
  if (isCut) return `only the first ${OUTPUT_LIMIT / MEBIBYTE} MiB of output: ask for less in the box`;
  return `exit status ${status}, ${(milliseconds / 1000).toFixed(1)} s`;
}

// ---- work ----

// Ends the earlier work, and returns the signal that ends the new one.
function beginWork(title) {
  state.work.abort();
  state.work = new AbortController();
  $('command').textContent = harmless(title);
  showOutput({});
  showProgress('reading');
  return state.work.signal;
}

function stopWork() {
  state.work.abort();
  showStatus('stopped', false);
}

async function runView() {
  const paths = $('address').value ? [$('address').value] : pathsFor(state.view, state.addresses);
  const command = commandOf(state.view, paths, $('words').value);
  const words = [...command.slice(0, 2), '--color=always', ...command.slice(2)];
  const signal = beginWork(forShell(command));
  const start = performance.now();
  const result = await doJob({ job: 'run', program: 'kmeta', entries: state.entries, words }, signal, showProgress);

  if (signal.aborted) return;
  showOutput(result);
  showStatus(statusOf(result, performance.now() - start), false);
}

function offerAddresses(view) {
  const paths = pathsFor(view, state.addresses);

  $('address').replaceChildren(...(view.takes === 'one' ? [] : [new Option(`all ${paths.length}`, '')]));
  for (const path of paths) $('address').add(new Option(harmless(path), path, false, path === state.path));
  $('address').hidden = paths.length < 2;
}

function chooseView(view) {
  state.view = view;
  VIEWS.forEach((each, index) => $('views').children[index].setAttribute('aria-pressed', each === view));
  Object.assign($('words'), { value: state.typed.get(view), placeholder: `${view.hint}   --help` });
  $('output').className = view.isWide ? 'wide' : '';
  offerAddresses(view);
  runView();
}

function takeOpened({ entries = [], addresses = [], notes = [], failure }) {
  Object.assign(state, { entries, addresses, path: '' });
  showText($('notes'), notes.map(harmless).join('\n'));
  $('views').hidden = $('ask').hidden = !addresses.length;
  if (addresses.length) {
    chooseView(VIEWS[0]);
  } else {
    showOutput({ failure: failure ?? 'There is no file to read.' });
    showStatus('failed', false);
  }
}

async function open(listing) {
  const signal = beginWork('');

  $('welcome').hidden = $('views').hidden = $('ask').hidden = true;
  $('result').hidden = false;
  showText($('notes'), '');
  const listed = await listing;
  const opened = listed.failure ? listed : await doJob({ job: 'open', program: 'helper', ...listed }, signal, showProgress);

  if (!signal.aborted) takeOpened(opened);
}

// ---- controls ----

function connectViews() {
  $('views').append(...VIEWS.map((view) => element('button', { textContent: view.name, onclick: () => chooseView(view) })));
  $('words').oninput = () => state.typed.set(state.view, $('words').value);
  $('stop').onclick = stopWork;
  $('address').onchange = () => {
    state.path = $('address').value;
    runView();
  };
  $('ask').onsubmit = (event) => {
    event.preventDefault();
    runView();
  };
}

function connectChooser(input) {
  $(`choose-${input.id}`).onclick = () => input.click();
  input.onchange = () => {
    open(listChosen(input.files));
    // Otherwise the same files could not be chosen again.
    input.value = '';
  };
}

// A cover takes the drop, which would otherwise go to the frame of the report.
function connectDropping() {
  const forFiles = (handle) => (event) => {
    if (!event.dataTransfer.types.includes('Files')) return;
    event.preventDefault();
    handle(event);
  };

  window.ondragenter = window.ondragover = forFiles(() => ($('cover').hidden = false));
  $('cover').ondragleave = $('cover').onpointermove = () => ($('cover').hidden = true);
  window.ondrop = forFiles((event) => {
    $('cover').hidden = true;
    open(listDropped(event.dataTransfer));
  });
}

connectViews();
connectChooser($('folder'));
connectChooser($('files'));
connectDropping();
