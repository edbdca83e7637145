// SPDX-License-Identifier: Apache-2.0
// main.js: connects the controls of the page with the jobs.
import { listChosen, listDropped } from './dropped.js';
import { doJob } from './jobs.js';
import { MEBIBYTE, OUTPUT_LIMIT, UNPACKED_LIMIT } from './limits.js';
import { showSummary } from './summary.js';
import { element, harmless, showText } from './text.js';
import { commandOf, detailsCommand, firstPair, forShell, openingWords, pathsFor, VIEWS } from './views.js';

const $ = (id) => document.getElementById(id);

const state = {
  entries: [],
  addresses: [],
  snapshots: [],
  view: VIEWS[0],
  path: '', // the chosen address; empty for all
  pair: undefined, // the chosen two
  download: '', // its URL keeps the last one in memory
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
  if (isCut) return `only the first ${OUTPUT_LIMIT / MEBIBYTE} MiB of output: add a filter`;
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

function chosenCommand(typed) {
  const chosen = state.view.takes === 'two' ? state.pair : [$('address').value];

  return commandOf(state.view, chosen[0] ? chosen : pathsFor(state.view, state), typed, state.snapshots);
}

function runColored(command, signal, onProgress = showProgress) {
  const words = [...command.slice(0, 2), '--color=always', ...command.slice(2)];

  return doJob({ job: 'run', program: 'kmeta', entries: state.entries, words }, signal, onProgress);
}

async function runView() {
  const command = chosenCommand($('words').value || openingWords(state.view, $('address').value));
  const signal = beginWork(forShell(command));
  const start = performance.now();
  const details = detailsCommand(command);
  const result = await runColored(command, signal);

  if (signal.aborted) return;
  showOutput(result);
  if (details && result.output) showSummary($('output'), result.output, () => runColored(details, signal, () => {}));
  showStatus(statusOf(result, performance.now() - start), false);
}

function download(blob) {
  URL.revokeObjectURL(state.download);
  state.download = URL.createObjectURL(blob);
  element('a', { href: state.download, download: 'records.jsonl' }).click();
}

// A cut file is not offered, since nothing in it would say so.
async function saveView() {
  const words = [...chosenCommand($('words').value), '--output=json'];
  const signal = beginWork(forShell(words));
  const start = performance.now();
  const result = await doJob({ job: 'run', program: 'kmeta', entries: state.entries, words, isSaved: true }, signal, showProgress);

  if (signal.aborted) return;
  if (result.isCut) result.failure = `The page saves ${UNPACKED_LIMIT / MEBIBYTE} MiB at most: add a filter.`;
  const isSaved = !result.failure && result.output.size > 0;

  if (isSaved) download(result.output);
  showOutput({ ...result, output: isSaved ? `records.jsonl has ${result.output.size} bytes. Click Run to view the records.` : '' });
  showStatus(statusOf(result, performance.now() - start), false);
}

function offer(select, paths, chosen) {
  const label = (path) => (path ? harmless(path) : `all ${paths.length - 1}`);

  select.replaceChildren(...paths.map((path) => new Option(label(path), path, false, path === chosen)));
}

function offerAddresses(view) {
  const paths = pathsFor(view, state);
  const isPair = view.takes === 'two';

  if (isPair) state.pair ??= firstPair(paths, state.snapshots);
  offer($('address'), isPair || view.takes === 'one' ? paths : ['', ...paths], isPair ? state.pair[0] : state.path);
  offer($('other'), isPair ? paths : [], state.pair?.[1]);
  $('address').hidden = paths.length < 2;
  $('other').hidden = paths.length < 2 || !isPair;
}

function chooseView(view) {
  state.view = view;
  VIEWS.forEach((each, index) => $('views').children[index].setAttribute('aria-pressed', each === view));
  Object.assign($('words'), { value: state.typed.get(view), placeholder: `${view.hint}   --help` });
  $('output').className = view.isWide ? 'wide' : '';
  $('save').hidden = !view.canSave;
  offerAddresses(view);
  runView();
}

function takeOpened({ entries = [], addresses = [], snapshots = [], notes = [], failure }) {
  Object.assign(state, { entries, addresses, snapshots, path: '', pair: undefined });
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
  $('save').onclick = saveView;
  $('address').onchange = $('other').onchange = () => {
    if (state.view.takes === 'two') state.pair = [$('address').value, $('other').value];
    else state.path = $('address').value;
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
